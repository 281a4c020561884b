locals {
  new_cluster = var.existing_cluster == null
  existing    = one(data.google_container_cluster.existing)

  # The provider leaves the own zone of a zonal cluster out of node_locations.
  existing_zones = local.new_cluster ? [] : distinct(concat(
    tolist(local.existing.node_locations),
    regexall("^.+-[a-z]$", var.existing_cluster.location),
  ))

  pods_principal = join("/", [
    "principal://iam.googleapis.com/projects/${data.google_project.this.number}/locations/global",
    "workloadIdentityPools/${var.project}.svc.id.goog/subject/ns/${var.name}/sa/${terraform_data.service_account.input}",
  ])
}

data "google_container_cluster" "existing" {
  count = local.new_cluster ? 0 : 1

  project  = var.project
  name     = var.existing_cluster.name
  location = var.existing_cluster.location

  lifecycle {
    postcondition {
      condition     = try(self.workload_identity_config[0].workload_pool, "") != ""
      error_message = "Backups need Workload Identity: gcloud container clusters update --workload-pool=${var.project}.svc.id.goog"
    }
    postcondition {
      condition     = contains(["CHANNEL_STANDARD", "CHANNEL_EXPERIMENTAL"], try(self.gateway_api_config[0].channel, ""))
      error_message = "The load balancer needs the Gateway API: gcloud container clusters update --gateway-api=standard"
    }
  }
}

# The volumes stay in the zones of the first apply. Requiring a zone that is added later would leave a pod unscheduled.
resource "terraform_data" "zones" {
  input            = local.new_cluster ? 3 : min(3, max(1, length(local.existing_zones)))
  triggers_replace = var.existing_cluster

  lifecycle {
    ignore_changes = [input]
  }
}

resource "google_service_account" "machines" {
  count = local.new_cluster ? 1 : 0

  project      = var.project
  account_id   = "${var.name}-nodes"
  display_name = "Machines of the GKE cluster ${var.name}"
  depends_on   = [google_project_service.this]
}

resource "google_project_iam_member" "machines" {
  for_each = toset(local.new_cluster ? ["container.defaultNodeServiceAccount", "artifactregistry.reader"] : [])

  project = var.project
  role    = "roles/${each.key}"
  member  = "serviceAccount:${google_service_account.machines[0].email}"
}

# Autopilot includes Workload Identity, the Gateway API, network policies and managed Prometheus.
resource "google_container_cluster" "this" {
  count = local.new_cluster ? 1 : 0

  project             = var.project
  name                = var.name
  location            = var.region
  enable_autopilot    = true
  deletion_protection = var.deletion_protection
  network             = local.new_network ? google_compute_network.this[0].id : var.existing_network.network
  subnetwork          = local.new_network ? google_compute_subnetwork.this[0].id : var.existing_network.subnetwork
  depends_on          = [google_project_iam_member.machines]

  ip_allocation_policy {
    cluster_secondary_range_name = try(var.existing_network.pod_range, null)
  }

  private_cluster_config {
    enable_private_nodes = true
  }

  master_auth {
    client_certificate_config {
      issue_client_certificate = false
    }
  }

  release_channel {
    channel = "REGULAR"
  }

  cluster_autoscaling {
    auto_provisioning_defaults {
      service_account = google_service_account.machines[0].email
      oauth_scopes    = ["https://www.googleapis.com/auth/cloud-platform"]
    }
  }
}
