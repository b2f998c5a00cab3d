package control

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/notify"
)

// kindRow is what is known of a kind of command.
type kindRow struct {
	kind    Kind
	level   uint32 // the command level that brought it
	version int    // the newest version of its body
	grants  bool   // it changes what a lease depends on: map, settled, buckets or keys
	decode  func(body []byte) (Command, error)
}

// knownKinds is every kind of command there is. Rows are append-only, and nobody writes to them.
var knownKinds = [...]kindRow{
	{KindClusterInit, 1, 1, false, decodeAs[ClusterInit]},
	{KindBucketCreate, 1, 1, true, decodeAs[BucketCreate]},
	{KindBucketUpdate, 1, 3, true, decodeAs[BucketUpdate]},
	{KindBucketDelete, 1, 2, true, decodeAs[BucketDelete]},
	{KindBucketDeleted, 1, 1, true, decodeAs[BucketDeleted]},
	{KindBucketUndelete, 1, 1, true, decodeAs[BucketUndelete]},
	{KindKeyPut, 1, 5, true, decodeAs[KeyPut]},
	{KindKeyDelete, 1, 1, true, decodeAs[KeyDelete]},
	{KindConfigSet, 1, 1, false, decodeAs[ConfigSet]},
	{KindConfigUnset, 1, 1, false, decodeAs[ConfigUnset]},
	{KindNodeJoin, 1, 2, true, decodeAs[NodeJoin]},
	{KindNodeStart, 1, 1, true, decodeAs[NodeStart]},
	{KindNodeState, 1, 1, true, decodeAs[NodeState]},
	{KindNodeWeight, 1, 1, true, decodeAs[NodeWeight]},
	{KindNodeZone, 1, 1, true, decodeAs[NodeZone]},
	{KindNodeRemove, 1, 1, true, decodeAs[NodeRemove]},
	{KindMapSettle, 1, 1, true, decodeAs[MapSettle]},
	{KindMapCut, 1, 1, true, decodeAs[MapCut]},
	{KindPrimaryBegin, 1, 1, false, decodeAs[PrimaryBegin]},
	{KindClusterSecrets, 1, 1, false, decodeAs[ClusterSecrets]},
	{KindClusterLevel, 1, 1, false, decodeAs[ClusterLevel]},
	{KindXactionCreate, 1, 1, false, decodeAs[XactionCreate]},
	{KindXactionUpdate, 1, 1, false, decodeAs[XactionUpdate]},
	{KindXactionForget, 1, 1, false, decodeAs[XactionForget]},
	{KindNodeForget, 1, 1, true, decodeAs[NodeForget]},
	{KindNodeUnlease, 1, 1, true, decodeAs[NodeUnlease]},
	{KindMapTouch, 1, 1, true, decodeAs[MapTouch]},
	{KindUserPut, feature.Users, 3, true, decodeAs[UserPut]},
	{KindUserDelete, feature.Users, 1, true, decodeAs[UserDelete]},
	{KindGroupPut, feature.Users, 3, true, decodeAs[GroupPut]},
	{KindGroupDelete, feature.Users, 1, true, decodeAs[GroupDelete]},
	{KindPolicyPut, feature.Users, 3, true, decodeAs[PolicyPut]},
	{KindPolicyDelete, feature.Users, 1, true, decodeAs[PolicyDelete]},
	{KindClusterSeal, feature.Users, 1, true, decodeAs[ClusterSeal]},
	{KindRootPut, feature.Users, 1, true, decodeAs[RootPut]},
	{KindBucketConvert, feature.CopyCountChanges, 1, true, decodeAs[BucketConvert]},
	{KindRemotePut, feature.DataServices, 2, true, decodeAs[RemotePut]},
	{KindRemoteDelete, feature.DataServices, 1, true, decodeAs[RemoteDelete]},
	{KindReplicationUpdate, feature.DataServices, 1, false, decodeAs[ReplicationUpdate]},
	{KindDeviceCreate, feature.BlockDevices, 1, true, decodeAs[DeviceCreate]},
	{KindDeviceUpdate, feature.BlockDevices, 1, true, decodeAs[DeviceUpdate]},
	{KindDeviceClaim, feature.BlockDevices, 1, false, decodeAs[DeviceClaim]},
	{KindDeviceStep, feature.BlockDevices, 1, true, decodeAs[DeviceStep]},
	{KindSnapshotCreate, feature.BlockDevices, 1, true, decodeAs[SnapshotCreate]},
	{KindSnapshotDelete, feature.BlockDevices, 1, true, decodeAs[SnapshotDelete]},
	{KindBlockAnnounce, feature.BlockDevices, 1, false, decodeAs[BlockAnnounce]},
	{KindRootRewrap, feature.Rewrap, 1, false, decodeAs[RootRewrap]},
	{KindNodeCapacity, feature.Capacities, 1, true, decodeAs[NodeCapacity]},
	{KindSiteLink, feature.Sites, 1, false, decodeAs[SiteLinkPut]},
	{KindSiteChange, feature.Sites, 1, true, decodeAs[SiteChange]},
	{KindDeviceRollback, feature.DeviceRollback, 1, true, decodeAs[DeviceRollback]},
	{KindKeySwap, feature.Roles, 3, true, decodeAs[KeySwap]},
	{KindProviderPut, feature.IdentityProviders, 3, true, decodeAs[ProviderPut]},
	{KindProviderDelete, feature.IdentityProviders, 1, true, decodeAs[ProviderDelete]},
	{KindLoginPut, feature.IdentityProviders, 1, true, decodeAs[LoginPut]},
	{KindLoginUpdate, feature.IdentityProviders, 2, true, decodeAs[LoginUpdate]},
	{KindQuotaKeep, feature.KeptQuotas, 1, false, decodeAs[QuotaKeep]},
	{KindReceiptPut, feature.Receipts, 1, false, decodeAs[ReceiptPut]},
	{KindReceiptLapse, feature.Receipts, 1, false, decodeAs[ReceiptLapse]},
	{KindSignOnSwitch, feature.UserLifecycle, 1, true, decodeAs[SignOnSwitch]},
	{KindSignOnDelete, feature.UserLifecycle, 1, true, decodeAs[SignOnDelete]},
	{KindBucketFreeze, feature.Snapshots, 1, false, decodeAs[BucketFreeze]},
	{KindBucketThaw, feature.Snapshots, 1, false, decodeAs[BucketThaw]},
	{KindBucketUnsnapshot, feature.Snapshots, 1, true, decodeAs[BucketUnsnapshot]},
	{KindKMSRootPut, feature.KMS, 1, true, decodeAs[KMSRootPut]},
	{KindKMSRootRewrap, feature.KMS, 1, false, decodeAs[KMSRootRewrap]},
	{KindBucketRemove, feature.Snapshots, 1, true, decodeAs[BucketRemove]},
	{KindBucketRestore, feature.Snapshots, 1, true, decodeAs[BucketRestore]},
	{KindBucketErase, feature.Snapshots, 1, true, decodeAs[BucketErase]},
	{KindBucketCut, feature.Snapshots, 1, false, decodeAs[BucketCut]},
}

func findKind(kind Kind) (kindRow, bool) {
	for _, rows := range [...][]kindRow{knownKinds[:], nextKinds()} {
		if i := slices.IndexFunc(rows, func(r kindRow) bool { return r.kind == kind }); i >= 0 {
			return rows[i], true
		}
	}
	return kindRow{}, false
}

// versioned is a command whose body has had more than one version.
type versioned interface{ version() int }

// versionOf is the version under which c is encoded: the lowest that can hold it, so that what old
// nodes could read stays readable to them.
func versionOf(c Command) int {
	if v, ok := c.(versioned); ok {
		return v.version()
	}
	return 1
}

// version is 2 for a change that gives another name.
func (c BucketUpdate) version() int {
	if c.Owner != "" {
		return 3
	}
	if c.Rename != "" {
		return 2
	}
	return 1
}

// version is 2 for a delete that names its runner.
func (c BucketDelete) version() int {
	if c.Node != 0 || c.Epoch != 0 {
		return 2
	}
	return 1
}

// version is 2 for a key that belongs to a user, is sealed or switched off, 3 for one with limits, 4 for one with a parent,
// and 5 for one with a ServiceAccount.
func (c KeyPut) version() int {
	if hasAccount(c.Key) {
		return 5
	}
	if hasLineage(c.Key) {
		return 4
	}
	if c.Key.limited() {
		return 3
	}
	if c.Key.User != "" || c.Key.Sealed != nil || c.Key.Disabled {
		return 2
	}
	return 1
}

// version is 2 for a user with a quota, and 3 for one that has labels or is disabled.
func (c UserPut) version() int {
	if c.User.Labels != nil || c.User.Disabled {
		return 3
	}
	if c.User.Quota() != (ais.Quota{}) {
		return 2
	}
	return 1
}

// version is 2 for a provider whose users have a quota, and 3 for one with KeyMax.
func (c ProviderPut) version() int {
	if c.Provider.KeyMax != "" {
		return 3
	}
	if c.Provider.QuotaBytes != 0 || c.Provider.QuotaObjects != 0 {
		return 2
	}
	return 1
}

// version is 2 for a suspension.
func (c LoginUpdate) version() int {
	if c.Suspend {
		return 2
	}
	return 1
}

// version is 2 if a key has a parent, and 3 if one has a ServiceAccount.
func (c KeySwap) version() int {
	if slices.ContainsFunc(slices.Concat(c.Old, c.New), hasAccount) {
		return 3
	}
	if slices.ContainsFunc(slices.Concat(c.Old, c.New), hasLineage) {
		return 2
	}
	return 1
}

// version is 2 for a remote with a RemoteAccess.
func (c RemotePut) version() int {
	if c.Remote.RemoteAccess != (RemoteAccess{}) {
		return 2
	}
	return 1
}

// levelOf is the command level that a command needs: that of its kind, or of the newest thing that it says.
func levelOf(row *kindRow, c Command) uint32 {
	if minioFeature(c) != "" {
		return feature.MinIOAdmin
	}
	if hasLongName(c) {
		return feature.LongNames
	}
	second := false // whether it says what level 2 brought
	switch c := c.(type) {
	case GroupPut, PolicyPut:
		if versionOf(c) == 2 {
			return feature.Labels
		}
	case UserPut:
		if c.version() == 3 {
			return feature.Labels
		}
		if c.version() == 2 {
			return feature.Roles
		}
	case ProviderPut:
		if c.version() == 3 {
			return feature.UserLifecycle
		}
		if c.version() == 2 {
			return feature.KeptQuotas
		}
	case RemotePut:
		if c.version() == 2 {
			return feature.RemoteAccess
		}
	case SiteChange:
		if inner, _ := c.inner(); inner != nil { // Check reports the error
			innerRow, _ := findKind(inner.Kind())
			return max(row.level, levelOf(&innerRow, inner))
		}
	case KeySwap, LoginUpdate:
		if versionOf(c) == 2 {
			return feature.UserLifecycle
		}
	case KeyPut:
		if c.version() == 4 {
			return feature.UserLifecycle
		}
		if c.version() == 3 {
			return feature.Roles
		}
		if isMailKey(c.Key.AccessKey) {
			return feature.DataServices
		}
		second = c.version() == 2
	case NodeJoin:
		if c.version() == 2 {
			return feature.Capacities
		}
	case BucketCreate:
		if notify.WantsUndoExpirations(&c.Bucket) {
			return feature.EventOptions
		}
		if c.Bucket.Undo() > 0 {
			return feature.Snapshots
		}
		second = namesCopies(c.Bucket.Policy)
	case BucketUpdate:
		if notify.WantsUndoExpirations(&c.Bucket) {
			return feature.EventOptions
		}
		if c.Bucket.Undo() > 0 {
			return feature.Snapshots
		}
		if c.version() == 3 {
			return feature.Roles
		}
		second = c.version() == 2 || namesCopies(c.Bucket.Policy)
	case ConfigSet:
		for _, name := range []Name{BucketIgnoreACLs, BucketTrimSlashes, S3CORSOrigins, S3UploadExpiry} {
			if _, set := c.Values[string(name)]; set {
				return feature.MinIODefaults
			}
		}
		if _, set := c.Values[string(NotifyWebhookTimeouts)]; set || namesCompression(c.Values[string(NotifyBrokers)]) {
			return feature.EventOptions
		}
		if _, set := c.Values[string(ClusterEncryptData)]; set {
			return feature.PlainData
		}
		if c.Values[string(MountpathSleep)] != "" {
			return feature.SleepingDisks
		}
		if c.Values[string(S3VaultKey)] != "" {
			return feature.KMS
		}
		if c.Values[string(NotifyBrokers)] != "" || c.Values[string(NotifyBrokerPasswords)] != "" {
			return feature.Brokers
		}
		second = namesCopies(c.Values[string(BucketPolicy)])
	}
	if second {
		return max(row.level, feature.Users)
	}
	return row.level
}

// namesCompression reports whether a list of brokers has an option that would make release 0.5.0 ignore the whole list.
func namesCompression(text string) bool {
	brokers, _ := notify.ParseBrokers(text) // Check reports the error
	return slices.ContainsFunc(brokers, func(b notify.Broker) bool { return b.Compression != "" })
}

// namesCopies reports whether a policy has erasure coding and says in how many copies hot data lies: nodes of level 1 take that for
// no policy, and would refuse a command that others apply.
func namesCopies(policy string) bool {
	p, err := ais.ParsePolicy(policy)
	return err == nil && p.Data > 0 && p.Copies != p.Parity+1
}

// Check reports what is wrong with c in any state: names, values, bounds. It is asked before c is
// proposed; the error is of kind Invalid.
func Check(c Command) error { return c.check() }

// CheckLevel reports whether c may be proposed in the state of v: a node that does not know a kind of
// command cannot read the log that holds it, so a kind waits until the cluster's level has reached it.
// The error is of kind Unavailable, or Precondition if the level waits for the upgrade to be finalized.
func CheckLevel(v *View, c Command) error {
	row, ok := findKind(c.Kind())
	if !ok {
		return ais.Errorf(ais.Internal, "control: command kind %q is not registered", c.Kind())
	}
	if founds(v, c) {
		return nil
	}
	what := cmp.Or(minioFeature(c), string(c.Kind()))
	if hasLongName(c) {
		what = "a name of more than 64 characters"
	}
	if set, ok := c.(ConfigSet); ok {
		what = newestSetting(&row, set)
	}
	return feature.Require(v.level, levelOf(&row, c), what)
}

// newestSetting returns the key of c whose value needs the highest level.
func newestSetting(row *kindRow, c ConfigSet) string {
	level := levelOf(row, c)
	for _, name := range slices.Sorted(maps.Keys(c.Values)) {
		if levelOf(row, ConfigSet{Values: map[string]string{name: c.Values[name]}}) == level {
			return "this value of " + name
		}
	}
	return string(c.Kind())
}
