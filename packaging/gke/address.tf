resource "google_compute_global_address" "this" {
  project    = var.project
  name       = var.name
  depends_on = [google_project_service.this]
}

locals {
  challenge = google_certificate_manager_dns_authorization.this.dns_resource_record[0]
  dns_records = {
    address     = { name = "${var.hostname}.", type = "A", data = google_compute_global_address.this.address }
    certificate = { name = local.challenge.name, type = local.challenge.type, data = local.challenge.data }
  }
}

resource "google_dns_record_set" "this" {
  for_each = toset(var.dns_zone == null ? [] : keys(local.dns_records))

  project      = coalesce(var.dns_zone.project, var.project)
  managed_zone = var.dns_zone.name
  name         = local.dns_records[each.key].name
  type         = local.dns_records[each.key].type
  rrdatas      = [local.dns_records[each.key].data]
  ttl          = 300
}
