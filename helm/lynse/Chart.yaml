apiVersion: v2
name: lynse
description: A replicated database for vectors and logs
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.20.0-0"
