apiVersion: v2
name: usher
description: A highly available license server
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.30.0-0"
