# The key is not created here: destroying it with the module would make the volumes unreadable.
resource "google_kms_crypto_key_iam_member" "pods" {
  count = var.kms_key == null ? 0 : 1

  crypto_key_id = var.kms_key
  role          = "roles/cloudkms.cryptoKeyEncrypterDecrypter"
  member        = local.pods_principal
  depends_on    = [google_project_service.this, google_container_cluster.this]
}
