apiVersion: v2
name: lynse
description: A replicated database for vectors and logs
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.20.0-0"
