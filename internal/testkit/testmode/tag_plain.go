//go:build !e2e

package testmode

const hasE2ETag = false
