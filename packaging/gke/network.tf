locals {
  new_network = local.new_cluster && var.existing_network == null
}

resource "google_compute_network" "this" {
  count = local.new_network ? 1 : 0

  project                 = var.project
  name                    = var.name
  auto_create_subnetworks = false
  depends_on              = [google_project_service.this]
}

resource "google_compute_subnetwork" "this" {
  count = local.new_network ? 1 : 0

  project                  = var.project
  name                     = var.name
  region                   = var.region
  network                  = google_compute_network.this[0].id
  ip_cidr_range            = "10.46.0.0/22"
  private_ip_google_access = true
}

resource "google_compute_router" "this" {
  count = local.new_network ? 1 : 0

  project = var.project
  name    = var.name
  region  = var.region
  network = google_compute_network.this[0].id
}

# The machines have no public addresses, but usher calls identity providers.
resource "google_compute_router_nat" "this" {
  count = local.new_network ? 1 : 0

  project                            = var.project
  name                               = var.name
  region                             = var.region
  router                             = google_compute_router.this[0].name
  nat_ip_allocate_option             = "AUTO_ONLY"
  source_subnetwork_ip_ranges_to_nat = "ALL_SUBNETWORKS_ALL_IP_RANGES"
}
