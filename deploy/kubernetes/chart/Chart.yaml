apiVersion: v2
name: lockstep
description: A replicated key-value store on Raft
version: 0.4.0
# A pod's number is its member's id: that takes ordinals from 1, and the label that tells them.
kubeVersion: ">= 1.28.0-0"
