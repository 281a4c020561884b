resource "helm_release" "usher" {
  name             = "usher"
  namespace        = var.name
  create_namespace = true
  chart            = "${path.module}/../helm/usher"
  version          = yamldecode(file("${path.module}/../helm/usher/Chart.yaml")).version
  max_history      = 10

  # The pods wait for Secrets that the operator creates afterwards, so that no key is stored in the state.
  wait = false

  values = [
    templatefile("${path.module}/values.yaml.tftpl", {
      hostname         = var.hostname
      image_repository = var.image_repository
      recovery_key     = var.recovery_key
      kms_key          = var.kms_key == null ? "" : var.kms_key
      bucket           = google_storage_bucket.backups.name
      address          = google_compute_global_address.this.address
      address_name     = google_compute_global_address.this.name
      certificate_map  = google_certificate_manager_certificate_map_entry.this.map
      ssl_policy       = google_compute_ssl_policy.this.name
      zones            = local.new_cluster ? 3 : min(3, max(1, length(local.existing_zones)))
      prometheus       = local.new_cluster || try(local.existing.monitoring_config[0].managed_prometheus[0].enabled, false)
    }),
    yamlencode(var.values),
  ]

  depends_on = [google_storage_bucket_iam_member.pods, google_kms_crypto_key_iam_member.pods]
}
