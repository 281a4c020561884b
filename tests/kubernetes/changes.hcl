# Changes of an applied module. applies.py runs them with the simulated providers of the module's own tests.

run "first" {
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"
  }
}

run "a_key_in_the_values_would_get_no_grant" {
  command = plan
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"
    values  = { seal = { kmsKey = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next" } }
  }
  expect_failures = [terraform_data.kms_key]
}

run "another_seal_key_needs_the_earlier_one" {
  command = plan
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next"
  }
  expect_failures = [terraform_data.kms_key]
}

run "a_wrong_earlier_key_does_not_count" {
  command = plan
  variables {
    kms_key          = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next"
    earlier_kms_keys = ["projects/example/locations/europe/keyRings/usher/cryptoKeys/typo"]
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_key_is_not_just_removed" {
  command = plan
  variables {
    kms_key = null
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_key_is_needed_to_decrypt" {
  command = plan
  variables {
    kms_key = null
    values  = { seal = { decrypt = true } }
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_earlier_key_alone_does_not_end_sealing" {
  command = plan
  variables {
    kms_key          = null
    earlier_kms_keys = ["projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"]
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_pods_keep_the_use_of_an_earlier_seal_key" {
  variables {
    kms_key          = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next"
    earlier_kms_keys = ["projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"]
  }
  assert {
    condition = toset([for grant in google_kms_crypto_key_iam_member.earlier : "${basename(grant.crypto_key_id)} ${grant.role}"]) == toset([
      "seal roles/cloudkms.cryptoKeyDecrypter", "seal roles/cloudkms.cryptoKeyEncrypter",
    ])
    error_message = "The earlier key needs both permissions, under other roles than the grant that is replaced."
  }
}

run "a_third_key_needs_the_second" {
  command = plan
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/third"
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_first_key_does_not_stand_for_the_second" {
  command = plan
  variables {
    kms_key          = "projects/example/locations/europe/keyRings/usher/cryptoKeys/third"
    earlier_kms_keys = ["projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"]
  }
  expect_failures = [terraform_data.kms_key]
}

run "going_back_needs_the_second_key" {
  command = plan
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/seal"
  }
  expect_failures = [terraform_data.kms_key]
}

run "the_earlier_seal_key_can_be_dropped_afterwards" {
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next"
  }
}

run "sealing_ends_with_the_key" {
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/next"
    values  = { seal = { decrypt = true } }
  }
}

run "the_key_can_be_removed_afterwards" {
  variables {
    kms_key = null
  }
}

run "sealing_begins_again_with_any_key" {
  variables {
    kms_key = "projects/example/locations/europe/keyRings/usher/cryptoKeys/third"
  }
}

run "a_secret_replaces_the_key" {
  variables {
    kms_key          = null
    earlier_kms_keys = ["projects/example/locations/europe/keyRings/usher/cryptoKeys/third"]
    values           = { seal = { secret = "usher-seal" } }
  }
}

run "the_first_bucket_is_not_replaced" {
  command = plan
  variables {
    backup_location = "EU"
  }
  expect_failures = [google_storage_bucket.backups]
}

run "backups_move_to_a_further_bucket" {
  variables {
    later_backup_locations = ["us", "EU"]
  }
  assert {
    condition     = yamldecode(helm_release.usher.values[0]).backup.destination == "gs://${google_storage_bucket.later["EU"].name}/usher"
    error_message = "New backups belong in the last location."
  }
  assert {
    condition     = google_storage_bucket.backups.location == "europe-west1" && length(google_storage_bucket_iam_member.later) == 2
    error_message = "The earlier buckets must stay, and the pods need a role for each."
  }
}
