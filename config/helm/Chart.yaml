apiVersion: v2
name: uitto
description: Runs an application that embeds Uitto as one StatefulSet. See docs/operate/kubernetes.md.
version: 0.9.0
