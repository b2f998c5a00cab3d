package control

import (
	"slices"

	"github.com/ais/ais"
)

// kindRow is what is known of a kind of command.
type kindRow struct {
	kind    Kind
	version int  // the newest version of its body
	grants  bool // it changes what a lease depends on: map, settled, buckets or keys
	decode  func(body []byte) (Command, error)
}

// knownKinds is every kind of command there is. Rows are append-only, and nobody writes to them.
var knownKinds = [...]kindRow{
	{KindClusterInit, 1, false, decodeAs[ClusterInit]},
	{KindBucketCreate, 2, true, decodeAs[BucketCreate]},
	{KindBucketUpdate, 4, true, decodeAs[BucketUpdate]},
	{KindBucketDelete, 2, true, decodeAs[BucketDelete]},
	{KindBucketDeleted, 1, true, decodeAs[BucketDeleted]},
	{KindBucketUndelete, 1, true, decodeAs[BucketUndelete]},
	{KindKeyPut, 5, true, decodeAs[KeyPut]},
	{KindKeyDelete, 1, true, decodeAs[KeyDelete]},
	{KindConfigSet, 1, false, decodeAs[ConfigSet]},
	{KindConfigUnset, 1, false, decodeAs[ConfigUnset]},
	{KindNodeJoin, 2, true, decodeAs[NodeJoin]},
	{KindNodeStart, 1, true, decodeAs[NodeStart]},
	{KindNodeState, 1, true, decodeAs[NodeState]},
	{KindNodeWeight, 1, true, decodeAs[NodeWeight]},
	{KindNodeZone, 1, true, decodeAs[NodeZone]},
	{KindNodeRemove, 1, true, decodeAs[NodeRemove]},
	{KindMapSettle, 1, true, decodeAs[MapSettle]},
	{KindMapCut, 1, true, decodeAs[MapCut]},
	{KindPrimaryBegin, 1, false, decodeAs[PrimaryBegin]},
	{KindClusterSecrets, 1, false, decodeAs[ClusterSecrets]},
	{KindClusterLevel, 1, false, decodeAs[ClusterLevel]},
	{KindXactionCreate, 1, false, decodeAs[XactionCreate]},
	{KindXactionUpdate, 1, false, decodeAs[XactionUpdate]},
	{KindXactionForget, 1, false, decodeAs[XactionForget]},
	{KindNodeForget, 1, true, decodeAs[NodeForget]},
	{KindNodeUnlease, 1, true, decodeAs[NodeUnlease]},
	{KindMapTouch, 1, true, decodeAs[MapTouch]},
	{KindUserPut, 3, true, decodeAs[UserPut]},
	{KindUserDelete, 2, true, decodeAs[UserDelete]},
	{KindGroupPut, 3, true, decodeAs[GroupPut]},
	{KindGroupDelete, 2, true, decodeAs[GroupDelete]},
	{KindPolicyPut, 3, true, decodeAs[PolicyPut]},
	{KindPolicyDelete, 2, true, decodeAs[PolicyDelete]},
	{KindClusterSeal, 1, true, decodeAs[ClusterSeal]},
	{KindRootPut, 1, true, decodeAs[RootPut]},
	{KindBucketConvert, 1, true, decodeAs[BucketConvert]},
	{KindRemotePut, 2, true, decodeAs[RemotePut]},
	{KindRemoteDelete, 1, true, decodeAs[RemoteDelete]},
	{KindReplicationUpdate, 1, false, decodeAs[ReplicationUpdate]},
	{KindDeviceCreate, 1, true, decodeAs[DeviceCreate]},
	{KindDeviceUpdate, 1, true, decodeAs[DeviceUpdate]},
	{KindDeviceClaim, 1, false, decodeAs[DeviceClaim]},
	{KindDeviceStep, 1, true, decodeAs[DeviceStep]},
	{KindSnapshotCreate, 1, true, decodeAs[SnapshotCreate]},
	{KindSnapshotDelete, 1, true, decodeAs[SnapshotDelete]},
	{KindBlockAnnounce, 1, false, decodeAs[BlockAnnounce]},
	{KindRootRewrap, 1, false, decodeAs[RootRewrap]},
	{KindNodeCapacity, 1, true, decodeAs[NodeCapacity]},
	{KindSiteLink, 1, false, decodeAs[SiteLinkPut]},
	{KindSiteChange, 1, true, decodeAs[SiteChange]},
	{KindDeviceRollback, 1, true, decodeAs[DeviceRollback]},
	{KindKeySwap, 3, true, decodeAs[KeySwap]},
	{KindProviderPut, 3, true, decodeAs[ProviderPut]},
	{KindProviderDelete, 1, true, decodeAs[ProviderDelete]},
	{KindLoginPut, 1, true, decodeAs[LoginPut]},
	{KindLoginUpdate, 2, true, decodeAs[LoginUpdate]},
	{KindQuotaKeep, 1, false, decodeAs[QuotaKeep]},
	{KindReceiptPut, 1, false, decodeAs[ReceiptPut]},
	{KindReceiptLapse, 1, false, decodeAs[ReceiptLapse]},
	{KindSignOnSwitch, 1, true, decodeAs[SignOnSwitch]},
	{KindSignOnDelete, 1, true, decodeAs[SignOnDelete]},
	{KindBucketFreeze, 1, false, decodeAs[BucketFreeze]},
	{KindBucketThaw, 1, false, decodeAs[BucketThaw]},
	{KindBucketUnsnapshot, 1, true, decodeAs[BucketUnsnapshot]},
	{KindKMSRootPut, 1, true, decodeAs[KMSRootPut]},
	{KindKMSRootRewrap, 1, false, decodeAs[KMSRootRewrap]},
	{KindBucketRemove, 1, true, decodeAs[BucketRemove]},
	{KindBucketRestore, 1, true, decodeAs[BucketRestore]},
	{KindBucketErase, 1, true, decodeAs[BucketErase]},
	{KindBucketCut, 1, false, decodeAs[BucketCut]},
	{KindBucketWritten, 1, false, decodeAs[BucketWritten]},
	{KindNoticeAdd, 1, false, decodeAs[NoticeAdd]},
	{KindNoticeSent, 1, false, decodeAs[NoticeSent]},
	{KindArchiveRenew, 1, false, decodeAs[ArchiveRenew]},
	{KindImportNote, 1, false, decodeAs[ImportNote]},
	{KindNodeDisks, 1, false, decodeAs[NodeDisks]},
	{KindDeparturePlan, 1, false, decodeAs[DeparturePlan]},
	{KindAutoSet, 1, false, decodeAs[AutoSet]},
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

// versionOf is the version under which c is encoded: the lowest that can hold it. The version methods are for ever,
// because Decode encodes a stored command again and compares the bytes.
func versionOf(c Command) int {
	if v, ok := c.(versioned); ok {
		return v.version()
	}
	return 1
}

// version is 2 for a bucket with compression or expect_write.
func (c BucketCreate) version() int {
	if hasLevel16Fields(&c.Bucket) {
		return 2
	}
	return 1
}

// version is 2 for a change that gives another name, 3 for another owner, and 4 for a bucket with compression or expect_write.
func (c BucketUpdate) version() int {
	if hasLevel16Fields(&c.Bucket) {
		return 4
	}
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

// Check reports what is wrong with c in any state: names, values, bounds. It is asked before c is
// proposed; the error is of kind Invalid.
func Check(c Command) error { return c.check() }

// leveled is a command that may have to wait for a command level. A kind or a field that the previous release does not
// know implements it with feature.Require.
type leveled interface{ checkLevel(v *View) error }

// CheckLevel reports whether c may be proposed in the state of v: a node cannot follow a log with a command that it does
// not know, so such a command waits for the cluster's level. The error is of kind Precondition if the level waits for the
// upgrade to be finalized.
func CheckLevel(v *View, c Command) error {
	if _, ok := findKind(c.Kind()); !ok {
		return ais.Errorf(ais.Internal, "control: command kind %q is not registered", c.Kind())
	}
	if c, ok := c.(leveled); ok {
		return c.checkLevel(v)
	}
	return nil
}

// checkLevel is that of the command that the change carries.
func (c SiteChange) checkLevel(v *View) error {
	if inner, _ := c.inner(); inner != nil { // Check reports the error
		return CheckLevel(v, inner)
	}
	return nil
}
