//go:build requirements

// Package requirements keeps "go mod tidy" from dropping what the adapter in ../../rafts/hashicorp needs.
package requirements

import (
	_ "github.com/hashicorp/go-hclog"
	_ "github.com/hashicorp/raft"
)
