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
