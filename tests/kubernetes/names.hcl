# A change of the chart's name. applies.py runs this as it runs changes.hcl.

run "the_default_name" {}

run "the_same_name_can_be_written_out" {
  variables {
    values = { fullnameOverride = "usher" }
  }
}

run "another_name_stops_the_plan" {
  command = plan
  variables {
    values = { fullnameOverride = "licensing" }
  }
  expect_failures = [terraform_data.service]
}

run "the_manual_allows_it" {
  command = plan
  variables {
    values = { fullnameOverride = "licensing" }
  }
  plan_options {
    replace = [terraform_data.first_service]
  }
}

run "another_namespace_stops_the_plan" {
  command = plan
  variables {
    name = "licensing"
  }
  expect_failures = [terraform_data.service]
}

run "the_manual_allows_another_namespace" {
  command = plan
  variables {
    name = "licensing"
  }
  plan_options {
    replace = [terraform_data.first_namespace]
  }
}

run "another_service_account_stops_the_plan" {
  command = plan
  variables {
    values = { serviceAccount = { name = "lic" } }
  }
  expect_failures = [terraform_data.service_account]
}

run "the_same_service_account_can_be_written_out" {
  command = plan
  variables {
    values = { serviceAccount = { name = "usher" } }
  }
}

run "the_manual_allows_another_service_account" {
  variables {
    values = { serviceAccount = { name = "lic" } }
  }
  plan_options {
    replace = [terraform_data.service_account]
  }
  assert {
    condition     = endswith(google_storage_bucket_iam_member.pods.member, "/sa/lic")
    error_message = "The role must follow the service account."
  }
}

run "a_forgotten_service_account_stops_the_plan" {
  command         = plan
  expect_failures = [terraform_data.service_account]
}
