locals {
  # A certificate in use cannot be deleted, so the one for a new host name is created first, under another name.
  certificate_name = "${var.name}-${substr(sha256(var.hostname), 0, 8)}"
}

resource "google_certificate_manager_dns_authorization" "this" {
  project    = var.project
  name       = local.certificate_name
  domain     = var.hostname
  depends_on = [google_project_service.this]
}

resource "google_certificate_manager_certificate" "this" {
  project = var.project
  name    = local.certificate_name

  managed {
    domains            = [var.hostname]
    dns_authorizations = [google_certificate_manager_dns_authorization.this.id]
  }

  lifecycle {
    create_before_destroy = true
  }
}

resource "google_certificate_manager_certificate_map" "this" {
  project    = var.project
  name       = var.name
  depends_on = [google_project_service.this]
}

resource "google_certificate_manager_certificate_map_entry" "this" {
  project      = var.project
  name         = var.name
  map          = google_certificate_manager_certificate_map.this.name
  matcher      = "PRIMARY"
  certificates = [google_certificate_manager_certificate.this.id]
}

resource "google_compute_ssl_policy" "this" {
  project         = var.project
  name            = var.name
  profile         = "MODERN"
  min_tls_version = "TLS_1_2"
  depends_on      = [google_project_service.this]
}
