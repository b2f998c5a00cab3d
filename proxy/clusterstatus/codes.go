package clusterstatus

import api "github.com/ais/ais/api/client"

// code names a kind of note. Programs rely on it, so it never changes. A new one needs a row in kinds, and one in
// docs/reference/status.md.
type code string

const (
	codeNoQuorum        code = "no-quorum"
	codeNoPrimary       code = "no-primary"
	codeTwoPrimaries    code = "two-primaries"
	codeUpgradeBlocked  code = "upgrade-blocked"
	codeNodesUnjoined   code = "nodes-unjoined"
	codeNodeDown        code = "node-down"
	codeNodeHeldOut     code = "node-held-out"
	codeNodeSetAside    code = "node-set-aside"
	codeNodeSilent      code = "node-silent"
	codeNodeMaintenance code = "node-maintenance"
	codeNodeLeaving     code = "node-leaving"
	codeNodeOut         code = "node-out"
	codeNodeHangs       code = "node-hangs"
	codeNodeUnready     code = "node-unready"
	codeNodeBehind      code = "node-behind"
	codeLinkBroken      code = "link-broken"
	codeLinkSlow        code = "link-slow"
	codeRepairHeld      code = "repair-held"
	codePrimaryWaits    code = "primary-waits"
	codeRequestsFail    code = "requests-fail"
	codeSoleVoter       code = "sole-voter"
	codeZoneMajority    code = "zone-majority"
	codeClockWrong      code = "clock-wrong"
	codeClockSkew       code = "clock-skew"
	codeVersionsDiffer  code = "versions-differ"
	codeUpgradeRunning  code = "upgrade-running"
	codeUpgradeOpen     code = "upgrade-reversible"

	codeDiskFailed     code = "disk-failed"
	codeDiskReadOnly   code = "disk-read-only"
	codeDiskAbsent     code = "disk-absent"
	codeDiskBlank      code = "disk-blank"
	codeDiskWell       code = "disk-well"
	codeDiskHangs      code = "disk-hangs"
	codeDiskReopening  code = "disk-reopening"
	codeDiskFull       code = "disk-full"
	codeDiskIncomplete code = "disk-incomplete"
	codeDiskDoubted    code = "disk-doubted"
	codeDiskUnsynced   code = "disk-unsynced"
	codeDiskStuck      code = "disk-stuck"
	codeDiskMoving     code = "disk-moving"
	codeDiskSlow       code = "disk-slow"
	codeDiskDamage     code = "disk-damage"
	codeWithheld       code = "objects-withheld"
	codeInspectionLate code = "inspection-late"
	codeWorkLacksSpace code = "work-lacks-space"
	codeNearlyFull     code = "nearly-full"
	codeSpaceWithheld  code = "space-withheld"
	codeNoRepairRoom   code = "no-repair-room"
	codeNoMainDisk     code = "no-main-disk"
	codeBackupAtRisk   code = "backup-at-risk"

	codeUnreadable       code = "data-unreadable"
	codeWritesPaused     code = "writes-paused"
	codeToleranceUnknown code = "tolerance-unknown"
	codeToleranceLow     code = "tolerance-low"
	codeCopiesAway       code = "copies-away"
	codeTooFewCopies     code = "too-few-copies"
	codeOneDisk          code = "one-disk"
	codePolicyMisfit     code = "policy-misfit"
	codeSetsTooWide      code = "sets-too-wide"
	codeSetsDoNotFit     code = "sets-do-not-fit"
	codeRemovalWaits     code = "removal-waits"
	codeRebalanceRunning code = "rebalance-running"
	codeRebalanceStopped code = "rebalance-stopped"
	codeRebalanceFailed  code = "rebalance-failed"
	codeRebalanceOff     code = "rebalance-off"
	codeMapWaits         code = "map-waits"
	codeRecovering       code = "recovering"
	codeShardRepair      code = "shard-repair"

	codeDeviceOffline     code = "device-offline"
	codeBucketsSuspect    code = "buckets-suspect"
	codeRemotesSuspended  code = "remotes-suspended"
	codeOverQuota         code = "over-quota"
	codeWriteOverdue      code = "write-overdue"
	codeReplicationFails  code = "replication-fails"
	codeSiteSettingsFail  code = "site-settings-fail"
	codeEventsFail        code = "events-fail"
	codeArchive           code = "archive-at-risk"
	codeNotReplicated     code = "not-replicated"
	codeCompressionWasted code = "compression-wasted"
	codeSnapshotHidden    code = "snapshot-hidden"

	codeKeyMissing      code = "key-missing"
	codeVaultAway       code = "vault-unavailable"
	codeVault           code = "vault-warning"
	codeDriveLeftOut    code = "drive-left-out"
	codeDriveUnlisted   code = "drive-unlisted"
	codeHostUnjoined    code = "host-unjoined"
	codeHostUnlisted    code = "host-unlisted"
	codeVariablesDiffer code = "variables-differ"
	codeSecretChanging  code = "secret-unconfirmed"
	codeSecretStored    code = "secret-stored"
	codeUnmirrored      code = "directory-unmirrored"
	codeOwnerUnreviewed code = "owner-unreviewed"
	codeRuleDoubtful    code = "rule-doubtful"
	codeNoCHAP          code = "no-chap"
	codeNoSandbox       code = "no-sandbox"
)

// fault is a set of faults that have many effects.
type fault uint8

const (
	absence  fault = 1 << iota // a target or a disk is out of service
	fullness                   // a disk is full
)

// kind is what all notes of a code have in common.
type kind struct {
	code     code
	severity string
	title    string
	degrades bool  // the state of the cluster is "degraded"
	private  bool  // it names paths, buckets or users, and needs gate.ViewCluster
	causes   fault // it comes first, and stands for its effects
	follows  fault // it is left out while a note names such a cause
}

const (
	critical = api.SeverityCritical
	warning  = api.SeverityWarning
	info     = api.SeverityInfo
)

// kinds has every code. Notes of the same severity appear in this order.
var kinds = []kind{
	{code: codeNoQuorum, severity: critical, title: "The cluster serves nothing", degrades: true, causes: absence},
	{code: codeNoPrimary, severity: critical, title: "The cluster has no primary", degrades: true},
	{code: codeTwoPrimaries, severity: critical, title: "The cluster is split in two"},
	{code: codeUpgradeBlocked, severity: critical, title: "The cluster cannot begin to serve with this release", degrades: true},
	{code: codeNodesUnjoined, severity: warning, title: "Some nodes have not joined", degrades: true, causes: absence},
	{code: codeNodeDown, severity: warning, title: "A node is down", degrades: true, causes: absence},
	{code: codeNodeHeldOut, severity: warning, title: "A node keeps failing, so its return is delayed", degrades: true, causes: absence},
	{code: codeNodeSetAside, severity: warning, title: "A node is cut off by a broken link", degrades: true, causes: absence},
	{code: codeNodeSilent, severity: warning, title: "A node does not answer", degrades: true, causes: absence},
	{code: codeNodeMaintenance, severity: warning, title: "A node is in maintenance", degrades: true, causes: absence},
	{code: codeNodeLeaving, severity: warning, title: "A node is being decommissioned", degrades: true, causes: absence},
	{code: codeNodeOut, severity: warning, title: "A node is out", causes: absence},
	{code: codeNodeHangs, severity: warning, title: "A node seems to hang"},
	{code: codeNodeUnready, severity: warning, title: "A node does not serve yet", degrades: true},
	{code: codeNodeBehind, severity: info, title: "A node has an old map"},
	{code: codeLinkBroken, severity: warning, title: "A link between nodes is broken", degrades: true},
	{code: codeLinkSlow, severity: warning, title: "A link between nodes is slow"},
	{code: codeRepairHeld, severity: warning, title: "Many nodes have failed together, so no repair starts"},
	{code: codePrimaryWaits, severity: info, title: "Failure detection waits"},
	{code: codeRequestsFail, severity: critical, title: "Requests keep failing", degrades: true, follows: fullness},
	{code: codeSoleVoter, severity: warning, title: "The cluster depends on one node"},
	{code: codeZoneMajority, severity: warning, title: "The cluster depends on one zone"},
	{code: codeClockWrong, severity: warning, title: "A node's clock is far off", degrades: true},
	{code: codeClockSkew, severity: warning, title: "A node's clock is off"},
	{code: codeVersionsDiffer, severity: info, title: "The nodes run different versions"},
	{code: codeUpgradeRunning, severity: info, title: "An upgrade is unfinished"},
	{code: codeUpgradeOpen, severity: info, title: "The upgrade can still be undone"},

	{code: codeDiskFailed, severity: warning, title: "A disk has failed", degrades: true, private: true, causes: absence},
	{code: codeDiskReadOnly, severity: warning, title: "A disk has turned read-only", degrades: true, private: true, causes: absence},
	{code: codeDiskAbsent, severity: warning, title: "A disk is not mounted", degrades: true, private: true, causes: absence},
	{code: codeDiskBlank, severity: warning, title: "A blank disk is not in service", degrades: true, private: true, causes: absence},
	{code: codeDiskWell, severity: warning, title: "A lost disk works again", degrades: true, private: true, causes: absence},
	{code: codeDiskHangs, severity: warning, title: "A disk hangs", degrades: true, private: true, causes: absence},
	{code: codeDiskReopening, severity: warning, title: "A disk is being opened again", degrades: true, private: true, causes: absence},
	{code: codeDiskFull, severity: critical, title: "A disk is full", degrades: true, private: true, causes: fullness},
	{code: codeDiskIncomplete, severity: critical, title: "A disk was restored from an incomplete backup", degrades: true, private: true},
	{code: codeDiskDoubted, severity: critical, title: "Damage may have hidden some objects", degrades: true, private: true},
	{code: codeDiskDamage, severity: critical, title: "Some objects are damaged on all their disks", private: true},
	{code: codeDiskUnsynced, severity: warning, title: "The data of a disk is not restored yet", degrades: true, private: true},
	{code: codeDiskStuck, severity: warning, title: "Some data could not be moved to another disk", degrades: true, private: true},
	{code: codeDiskMoving, severity: info, title: "Data is moving off a disk", private: true},
	{code: codeDiskSlow, severity: warning, title: "A disk is slow", private: true},
	{code: codeWithheld, severity: info, title: "A disk has returned with objects that the others lack", private: true},
	{code: codeInspectionLate, severity: warning, title: "The inspection of a disk is behind", private: true},
	{code: codeWorkLacksSpace, severity: warning, title: "Background work waits for space", private: true, follows: fullness},
	{code: codeNearlyFull, severity: warning, title: "The cluster is nearly full", follows: fullness},
	{code: codeSpaceWithheld, severity: warning, title: "Deletes free no space on a disk", private: true},
	{code: codeNoRepairRoom, severity: warning, title: "There is no room for a repair", follows: fullness},
	{code: codeNoMainDisk, severity: warning, title: "A node has no main disk"},
	{code: codeBackupAtRisk, severity: warning, title: "A recent backup may be incomplete"},

	{code: codeUnreadable, severity: critical, title: "Some data is unreadable", degrades: true, private: true},
	{code: codeWritesPaused, severity: critical, title: "Writes are paused", degrades: true},
	{code: codeToleranceUnknown, severity: warning, title: "The redundancy is unknown", degrades: true, follows: absence},
	{code: codeToleranceLow, severity: warning, title: "Redundancy is reduced", degrades: true, private: true, follows: absence},
	{code: codeCopiesAway, severity: warning, title: "Some copies are out of service", follows: absence},
	{code: codeTooFewCopies, severity: warning, title: "The cluster is too small for its copies"},
	{code: codeOneDisk, severity: info, title: "Your data is on one disk"},
	{code: codePolicyMisfit, severity: warning, title: "The disks cannot carry an erasure code", follows: absence},
	{code: codeSetsTooWide, severity: info, title: "Coded sets are to be rewritten"},
	{code: codeSetsDoNotFit, severity: warning, title: "There is no room to rewrite coded sets"},
	{code: codeRemovalWaits, severity: info, title: "A removal waits for narrower coded sets"},
	{code: codeRebalanceRunning, severity: info, title: "Data is being moved", follows: absence},
	{code: codeRebalanceStopped, severity: warning, title: "The rebalance was stopped"},
	{code: codeRebalanceFailed, severity: warning, title: "The rebalance has left damaged objects behind"},
	{code: codeRebalanceOff, severity: warning, title: "Automatic rebalancing is off"},
	{code: codeMapWaits, severity: info, title: "The map waits for a target", follows: absence},
	{code: codeRecovering, severity: warning, title: "The cluster is still recovering"},
	{code: codeShardRepair, severity: info, title: "Shards are being rebuilt or moved", follows: absence},

	{code: codeDeviceOffline, severity: critical, title: "A block device is offline", private: true},
	{code: codeBucketsSuspect, severity: critical, title: "Some buckets may be inconsistent"},
	{code: codeRemotesSuspended, severity: warning, title: "Writes to remotes are suspended"},
	{code: codeOverQuota, severity: warning, title: "A quota is reached", private: true},
	{code: codeWriteOverdue, severity: warning, title: "A bucket has had no write for too long", private: true},
	{code: codeReplicationFails, severity: warning, title: "Replication is failing", private: true},
	{code: codeSiteSettingsFail, severity: warning, title: "Some settings do not reach another site", private: true},
	{code: codeEventsFail, severity: warning, title: "Events cannot be delivered", private: true},
	{code: codeArchive, severity: warning, title: "An archive needs attention", private: true},
	{code: codeNotReplicated, severity: info, title: "Some buckets are not replicated", private: true},
	{code: codeCompressionWasted, severity: info, title: "Compression has no effect on an encrypted bucket", private: true},
	{code: codeSnapshotHidden, severity: info, title: "A snapshot is hidden from S3 clients", private: true},

	{code: codeKeyMissing, severity: critical, title: "A node cannot open a key", degrades: true},
	{code: codeVaultAway, severity: critical, title: "Vault cannot be used", degrades: true, private: true},
	{code: codeVault, severity: warning, title: "Vault needs attention", private: true},
	{code: codeDriveLeftOut, severity: warning, title: "A drive of the line is not in use", private: true},
	{code: codeDriveUnlisted, severity: info, title: "A disk in use is not on the line", private: true},
	{code: codeHostUnjoined, severity: warning, title: "A host of the line is not in the cluster", private: true},
	{code: codeHostUnlisted, severity: info, title: "A node is not on the line", private: true},
	{code: codeVariablesDiffer, severity: warning, title: "The variables of some hosts differ", private: true},
	{code: codeSecretChanging, severity: warning, title: "The cluster secret is not confirmed on all nodes"},
	{code: codeSecretStored, severity: info, title: "The cluster secret is stored beside the data", private: true},
	{code: codeUnmirrored, severity: info, title: "The node's directory is the only copy", private: true},
	{code: codeOwnerUnreviewed, severity: warning, title: "Some owners have access that no policy gives them", private: true},
	{code: codeRuleDoubtful, severity: warning, title: "A policy or lifecycle rule is partly without effect", private: true},
	{code: codeNoCHAP, severity: info, title: "Any host can use a block device", private: true},
	{code: codeNoSandbox, severity: info, title: "The console's sandbox is off", private: true},
}
