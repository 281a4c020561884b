resource "terraform_data" "first_service" {
  input            = local.service
  triggers_replace = [var.existing_cluster, var.name]

  lifecycle {
    ignore_changes = [input]
  }
}

resource "terraform_data" "first_namespace" {
  input            = var.name
  triggers_replace = [var.existing_cluster]

  lifecycle {
    ignore_changes = [input]
  }
}

# The chart refuses another name too, but by then the apply has taken the bucket and the seal key from the running pods.
resource "terraform_data" "service" {
  input = local.service

  lifecycle {
    precondition {
      condition     = local.service == terraform_data.first_service.input
      error_message = "Another name starts an empty cluster with new volumes. Set values.fullnameOverride to ${terraform_data.first_service.input}, or see Operate in docs/operate/gke.md."
    }
    precondition {
      condition     = var.name == terraform_data.first_namespace.input
      error_message = "Another name uninstalls usher and starts an empty cluster in another namespace. Set name to ${terraform_data.first_namespace.input}, or see Operate in docs/operate/gke.md."
    }
  }
}

# The roles would move during the apply, while the pods keep the old account until they restart.
resource "terraform_data" "service_account" {
  input            = local.service_account
  triggers_replace = [terraform_data.first_service.id]

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input == local.service_account
      error_message = "Another service account takes the bucket and the seal key from the running pods. Set values.serviceAccount.name to ${self.input}, or see Operate in docs/operate/gke.md."
    }
  }
}

locals {
  # The chart's names, which the policies and the pods' principal must follow.
  service         = coalesce(try(var.values.fullnameOverride, ""), "usher")
  service_account = coalesce(try(var.values.serviceAccount.name, ""), terraform_data.service.input)

  own_values = templatefile("${path.module}/values.yaml.tftpl", {
    hostname         = var.hostname
    image_repository = var.image_repository
    recovery_key     = var.recovery_key
    kms_key          = var.kms_key == null ? "" : var.kms_key
    bucket           = local.bucket
    address          = google_compute_global_address.this.address
    address_name     = google_compute_global_address.this.name
    certificate_map  = google_certificate_manager_certificate_map_entry.this.map
    ssl_policy       = google_compute_ssl_policy.this.name
    service          = local.service
    zones            = terraform_data.zones.input
    requires_zones   = terraform_data.zones.input > 1 || can(var.values.spread.zonesMin)
    restricts_api    = try(length(var.values.networkPolicy.apiFrom), 0) > 0
    prometheus       = local.new_cluster || try(local.existing.monitoring_config[0].managed_prometheus[0].enabled, false)
  })

  # Helm replaces lists, so each list of the template is joined with the operator's here.
  both = [yamldecode(local.own_values), var.values]
  entries = {
    trustedProxies = flatten([for values in local.both : try([for entry in values.trustedProxies : entry], [])])
    parentRefs     = flatten([for values in local.both : try([for entry in values.gateway.parentRefs : entry], [])])
    apiFrom        = flatten([for values in local.both : try([for entry in values.networkPolicy.apiFrom : entry], [])])
    opsFrom        = flatten([for values in local.both : try([for entry in values.networkPolicy.opsFrom : entry], [])])
    egress         = flatten([for values in local.both : try([for entry in values.networkPolicy.egress : entry], [])])
    extraObjects   = flatten([for values in local.both : try([for entry in values.extraObjects : entry], [])])
  }
  # As JSON, because `distinct` needs entries of one type.
  lists = {
    for name, entries in local.entries : name => [for text in distinct([for entry in entries : jsonencode(entry)]) : jsondecode(text)]
  }
  objects = {
    for object in local.entries.extraObjects :
    "${object.kind}/${try(object.metadata.namespace, var.name)}/${object.metadata.name}" => object...
  }

  joined_values = yamlencode({
    trustedProxies = local.lists.trustedProxies
    gateway        = { parentRefs = local.lists.parentRefs }
    networkPolicy  = { apiFrom = local.lists.apiFrom, opsFrom = local.lists.opsFrom, egress = local.lists.egress }
    extraObjects   = [for versions in local.objects : versions[length(versions) - 1]]
  })
}
