package control

import "github.com/ais/ais/cmap/feature"

// The command levels of some features. A cluster has a feature once View.Level has reached its level.
const (
	CacheLevel        = feature.CachedBuckets
	CapacityLevel     = feature.Capacities
	DataServicesLevel = feature.DataServices
	RollbackLevel     = feature.DeviceRollback
	BlockLevel        = feature.BlockDevices
	QuotaKeepLevel    = feature.KeptQuotas
	IdentityLevel     = feature.IdentityProviders
	ReceiptLevel      = feature.Receipts
	RewrapLevel       = feature.Rewrap
	RolesLevel        = feature.Roles
	UsersLevel        = feature.UserLifecycle
	PrincipalLevel    = feature.Principals
)
