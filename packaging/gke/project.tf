data "google_project" "this" {
  project_id = var.project
}

resource "google_project_service" "this" {
  for_each = toset(["certificatemanager", "compute", "container", "iam", "storage"])

  project            = var.project
  service            = "${each.key}.googleapis.com"
  disable_on_destroy = false
}
