# Cannot be destroyed while it contains backups.
resource "google_storage_bucket" "backups" {
  project                     = var.project
  name                        = "${var.project}-${var.name}-backups"
  location                    = coalesce(var.backup_location, var.region)
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  depends_on                  = [google_project_service.this]

  soft_delete_policy {
    retention_duration_seconds = 7 * 24 * 3600
  }

  lifecycle_rule {
    condition {
      age = 1
    }
    action {
      type = "AbortIncompleteMultipartUpload"
    }
  }
}

resource "google_storage_bucket_iam_member" "pods" {
  bucket = google_storage_bucket.backups.name
  role   = "roles/storage.objectUser"
  member = local.pods_principal

  # The identity pool exists only after the project's first cluster does.
  depends_on = [google_container_cluster.this]
}
