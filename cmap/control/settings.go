package control

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/userinput"
)

// Name is the dotted name of a configuration key.
type Name string

// The configuration keys. settings says what each does.
const (
	AuditLogRequests        Name = "audit_log.requests"
	AuditLogSize            Name = "audit_log.size"
	BlockPortal             Name = "block.portal"
	BucketCompression       Name = "bucket.compression"
	BucketIgnoreACLs        Name = "bucket.ignore_acls"
	BucketPolicy            Name = "bucket.policy"
	BucketQuotaBytes        Name = "bucket.quota_bytes"
	BucketQuotaObjects      Name = "bucket.quota_objects"
	BucketTrimSlashes       Name = "bucket.trim_slashes"
	ChecksumVerifyGet       Name = "checksum.verify_get"
	ClusterBrake            Name = "cluster.brake"
	ClusterEncryptData      Name = "cluster.encrypt_data"
	ClusterLease            Name = "cluster.lease"
	ClusterOutAfter         Name = "cluster.out_after"
	ConsoleSandbox          Name = "console.sandbox"
	ECArrivalSize           Name = "ec.arrival_size"
	ECIdle                  Name = "ec.idle"
	ECRewriteAfter          Name = "ec.rewrite_after"
	ECSetSize               Name = "ec.set_size"
	FeedRetention           Name = "feed.retention"
	JobsBandwidth           Name = "jobs.bandwidth"
	JobsCPUs                Name = "jobs.cpus"
	JobsMemory              Name = "jobs.memory"
	JobsPreferredTargets    Name = "jobs.preferred_targets"
	JobsScratch             Name = "jobs.scratch"
	JobsTasks               Name = "jobs.tasks"
	LimitsBodyTimeout       Name = "limits.body_timeout"
	LimitsConnections       Name = "limits.connections"
	LimitsDrainTimeout      Name = "limits.drain_timeout"
	LimitsFairShare         Name = "limits.fair_share"
	LimitsHeaderSize        Name = "limits.header_size"
	LimitsHeaderTimeout     Name = "limits.header_timeout"
	LimitsIdleTimeout       Name = "limits.idle_timeout"
	LimitsRequests          Name = "limits.requests"
	LimitsUploadsMemory     Name = "limits.uploads_memory"
	LimitsUserBandwidth     Name = "limits.user_bandwidth"
	LimitsUserRequests      Name = "limits.user_requests"
	LimitsWriteTimeout      Name = "limits.write_timeout"
	MountpathAutoEnable     Name = "mountpath.auto_enable"
	MountpathIOErrLimit     Name = "mountpath.io_err_limit"
	MountpathOutOfSpace     Name = "mountpath.out_of_space"
	MountpathProbe          Name = "mountpath.probe"
	MountpathSleep          Name = "mountpath.sleep"
	MountpathSlow           Name = "mountpath.slow"
	NetTCPCongestion        Name = "net.tcp_congestion"
	NetTrustedProxies       Name = "net.trusted_proxies"
	InspectArchiveBandwidth Name = "inspect.archive_bandwidth"
	InspectArchivePeriod    Name = "inspect.archive_period"
	InspectArchiveSample    Name = "inspect.archive_sample"
	InspectBandwidth        Name = "inspect.bandwidth"
	InspectPeriod           Name = "inspect.period"
	NotifyBrokerPasswords   Name = "notify.broker_passwords"
	NotifyBrokers           Name = "notify.brokers"
	NotifyStatus            Name = "notify.status"
	NotifyWebhookTimeouts   Name = "notify.webhook_timeouts"
	NotifyWebhookTokens     Name = "notify.webhook_tokens"
	NotifyWebhooks          Name = "notify.webhooks"
	RebalanceBandwidth      Name = "rebalance.bandwidth"
	RebalanceCompression    Name = "rebalance.compression"
	RebalanceDestRetryTime  Name = "rebalance.dest_retry_time"
	RebalanceEnabled        Name = "rebalance.enabled"
	RebalanceMultiplier     Name = "rebalance.multiplier"
	RebalanceQuiescent      Name = "rebalance.quiescent"
	RemoteReadOnly          Name = "remote.read_only"
	ResilverEnabled         Name = "resilver.enabled"
	S3CORSOrigins           Name = "s3.cors_origins"
	S3CustomerKeys          Name = "s3.customer_keys"
	S3Domain                Name = "s3.domain"
	S3KMSKeys               Name = "s3.kms_keys"
	S3Ownership             Name = "s3.ownership"
	S3Region                Name = "s3.region"
	S3SignatureV2           Name = "s3.signature_v2"
	S3UploadExpiry          Name = "s3.upload_expiry"
	S3VaultKey              Name = "s3.vault_key"
	S3WebsiteDomain         Name = "s3.website_domain"
	UpgradeFinalizeAfter    Name = "upgrade.finalize_after"
	VacuumCopyTime          Name = "vacuum.copy_time"
	VacuumGarbage           Name = "vacuum.garbage"
	VacuumMinAge            Name = "vacuum.min_age"
	VolumeSealAt            Name = "volume.seal_at"
	VolumeSize              Name = "volume.size"
)

// Scope says where a key may be set.
type Scope uint8

const (
	ScopeCluster Scope = iota + 1 // one value for all nodes
	ScopeNode                     // for the cluster, and for a node over it
)

func (s Scope) String() string {
	if s == ScopeNode {
		return "node"
	}
	return "cluster"
}

// Setting is what is known of a configuration key.
type Setting struct {
	Name    Name
	Type    Type
	Default string
	Scope   Scope
	Restart bool   // a change takes effect at the node's next start; else at once
	Help    string // one sentence: what it does, and its unit

	min, max string // bounds of a number, as values of Type; "" for none
	check    func(string) error
	secret   bool // the value can hold a password; for ScopeCluster only
	discreet bool // the errors of check quote nothing, so they are shown although the value is secret
}

// settings is every key there is, by name. The order and the fields are fixed at compile time; nobody
// writes to it.
var settings = [...]Setting{
	{Name: AuditLogRequests, Type: TypeBool, Default: "false", Scope: ScopeNode,
		Help: "Whether every client request is logged. Administrative requests always are."},
	{Name: AuditLogSize, Type: TypeSize, Default: "128MiB", Scope: ScopeNode, min: "8MiB", max: "1024GiB",
		Help: "Disk space for the audit log of a node, and as much again for its request log; the oldest lines are deleted first."},
	{Name: BlockPortal, Type: TypeText, Scope: ScopeCluster, check: checkPortal,
		Help: "HOST:PORT of the balancer or virtual IP in front of the iSCSI portals, for discovery and device URLs. If empty, they name one proxy."},
	{Name: BucketCompression, Type: TypeText, Default: ais.CompressionOff, Scope: ScopeCluster, check: checkBucketCompression,
		Help: "Compression of buckets that are created without one: zstd or off. Existing buckets keep theirs."},
	{Name: BucketIgnoreACLs, Type: TypeBool, Default: "false", Scope: ScopeCluster,
		Help: "Give each new bucket acls=ignored, so that an ACL such as public-read is accepted and has no effect, as in MinIO."},
	{Name: BucketPolicy, Type: TypePolicy, Default: ais.PolicyAuto, Scope: ScopeCluster,
		Help: "Redundancy policy of buckets that are created without one: auto, copies=N or ec=K+M. auto survives what copies=3 does, in the least space. A smaller cluster stores the copies that it has disks for, and adds the rest as it grows."},
	{Name: BucketQuotaBytes, Type: TypeSize, Default: "0", Scope: ScopeCluster,
		Help: "Quota on the bytes of each new bucket; 0 means no limit. Existing buckets keep their quotas."},
	{Name: BucketQuotaObjects, Type: TypeInt, Default: "0", Scope: ScopeCluster, min: "0",
		Help: "Quota on the number of objects of each new bucket; 0 means no limit. Existing buckets keep their quotas."},
	{Name: BucketTrimSlashes, Type: TypeBool, Default: "false", Scope: ScopeCluster,
		Help: "Give each new bucket trim_slashes=true, so that S3 requests for the key /a mean a, as in MinIO."},
	{Name: ChecksumVerifyGet, Type: TypeBool, Default: "true", Scope: ScopeNode,
		Help: "Verify the checksum of every block before sending it. If false, objects are sent with sendfile and clients must verify them."},
	{Name: ClusterBrake, Type: TypePercent, Default: "33%", Scope: ScopeCluster,
		Help: "If more than this share of the targets, and at least two, go down within cluster.out_after, none is marked out automatically."},
	{Name: ClusterEncryptData, Type: TypeBool, Default: "true", Scope: ScopeCluster,
		Help: "Encrypt object data between nodes. If false, anyone on that network can read and forge large objects without server-side encryption. The role operator cannot change it."},
	{Name: ClusterLease, Type: TypeDuration, Default: "6s", Scope: ScopeCluster, min: "2s", max: "1m",
		Help: "Duration of a target's lease. A target that does not renew it in time is marked down, and other targets serve its slots."},
	{Name: ClusterOutAfter, Type: TypeDuration, Default: "10m", Scope: ScopeCluster, min: "1s",
		Help: "How long a node can be down before it is marked out and its data is restored on other targets. A disk that hangs is awaited for as long."},
	{Name: ConsoleSandbox, Type: TypeBool, Default: "true", Scope: ScopeCluster,
		Help: "Keep every stored page that is opened in path style out of the console's origin. If false, that is done only while people can sign in through OpenID Connect."},
	{Name: ECArrivalSize, Type: TypeSize, Default: "4MiB", Scope: ScopeNode,
		Help: "Objects and parts of at least this size are erasure-coded as they arrive. Smaller ones are replicated first. 0 replicates all of them first."},
	{Name: ECIdle, Type: TypeDuration, Default: "1h", Scope: ScopeNode, min: "1s", max: "8760h",
		Help: "How long a full volume must be unchanged before its objects in erasure-coded buckets are encoded."},
	{Name: ECRewriteAfter, Type: TypeDuration, Default: "10m", Scope: ScopeCluster, max: "8760h",
		Help: "How long no node, disk or zone must have been added or removed before the policy auto rewrites the coded sets that such a change has left weaker than three copies."},
	{Name: ECSetSize, Type: TypeSize, Default: "1GiB", Scope: ScopeNode, min: "1MiB", max: "64GiB",
		Help: "Maximum amount of object data in one erasure-coded set."},
	{Name: FeedRetention, Type: TypeDuration, Default: "168h", Scope: ScopeCluster, min: "1s", max: "8760h",
		Help: "How long a cursor of a change feed stays valid at least. Buckets with a feed keep their deletions for up to twice as long, and until their replication has passed them on."},
	{Name: InspectArchiveBandwidth, Type: TypeSize, Default: "4MiB", Scope: ScopeNode,
		Help: "Maximum bytes per second that a target transfers to verify and replace archived copies; 0 means no limit."},
	{Name: InspectArchivePeriod, Type: TypeDuration, Default: "336h", Scope: ScopeCluster, min: "1m", max: "87600h",
		Help: "Interval between the inspections of archives. Each checks that every archived copy exists and has its size."},
	{Name: InspectArchiveSample, Type: TypePercent, Default: "4%", Scope: ScopeCluster,
		Help: "Share of the archived copies that an inspection downloads and verifies. Each inspection takes the next share."},
	{Name: InspectBandwidth, Type: TypeSize, Default: "32MiB", Scope: ScopeNode,
		Help: "Maximum bytes per second that background verification (scrub) reads from each mountpath; 0 means no limit."},
	{Name: InspectPeriod, Type: TypeDuration, Default: "336h", Scope: ScopeNode, min: "1m", max: "87600h",
		Help: "Period within which all data on a mountpath is read and verified. Damage is repaired from other replicas."},
	{Name: JobsBandwidth, Type: TypeSize, Default: "0", Scope: ScopeNode,
		Help: "Maximum bytes per second that the jobs on a node copy or erasure-code; 0 means no limit."},
	{Name: JobsCPUs, Type: TypeInt, Default: "0", Scope: ScopeNode, min: "0", max: "10000",
		Help: "Maximum number of job steps (a coded set, a volume or a page of keys) that a node processes at once; 0 means no limit."},
	{Name: JobsMemory, Type: TypeSize, Default: "256MiB", Scope: ScopeNode,
		Help: "Memory for jobs on a node. A job that needs more than is left runs on another node."},
	{Name: JobsPreferredTargets, Type: TypeText, Scope: ScopeNode, check: checkNodeList,
		Help: "Comma-separated IDs of the targets that are close to this worker. The worker erasure-codes their data."},
	{Name: JobsScratch, Type: TypeSize, Default: "0", Scope: ScopeNode,
		Help: "Maximum temporary disk space for the jobs on a node; 0 means that only free space limits it."},
	{Name: JobsTasks, Type: TypeInt, Default: "2", Scope: ScopeNode, min: "0", max: "1000",
		Help: "Maximum number of concurrent jobs on a target or worker; with 0 it takes none."},
	{Name: LimitsBodyTimeout, Type: TypeDuration, Default: "1m", Scope: ScopeNode, Restart: true, min: "1s", max: "24h",
		Help: "Maximum pause between two bytes of a request body."},
	{Name: LimitsConnections, Type: TypeInt, Default: "20000", Scope: ScopeNode, Restart: true, min: "16", max: "1000000",
		Help: "Maximum number of client connections to a node. Further connections get status 503."},
	{Name: LimitsDrainTimeout, Type: TypeDuration, Default: "30s", Scope: ScopeNode, Restart: true, max: "24h",
		Help: "How long a stopping node waits for requests in flight."},
	{Name: LimitsFairShare, Type: TypeBool, Default: "true", Scope: ScopeNode,
		Help: "Whether a node with several active users queues the requests of busy users, so that the others are served promptly."},
	{Name: LimitsHeaderSize, Type: TypeSize, Default: "32KiB", Scope: ScopeNode, Restart: true, min: "4KiB", max: "1MiB",
		Help: "Maximum size of the request headers. Larger requests get status 431."},
	{Name: LimitsHeaderTimeout, Type: TypeDuration, Default: "30s", Scope: ScopeNode, Restart: true, min: "1s", max: "24h",
		Help: "Maximum time to receive the request headers."},
	{Name: LimitsIdleTimeout, Type: TypeDuration, Default: "2m", Scope: ScopeNode, Restart: true, min: "1s", max: "24h",
		Help: "How long an idle client connection stays open."},
	{Name: LimitsRequests, Type: TypeInt, Default: "4096", Scope: ScopeNode, Restart: true, min: "16", max: "1000000",
		Help: "Maximum number of concurrent client requests on a node. Further requests get status 503."},
	{Name: LimitsUploadsMemory, Type: TypeSize, Default: "128MiB", Scope: ScopeNode, Restart: true, min: "8MiB", max: "64GiB",
		Help: "Memory for upload buffers on each mountpath. Further uploads are buffered in a temporary file."},
	{Name: LimitsUserBandwidth, Type: TypeText, Scope: ScopeNode, check: checkUserLimits(LimitsUserBandwidth),
		Help: "Maximum bytes per second of a user on each node: USER=SIZE pairs separated by spaces, where * is every other user except root."},
	{Name: LimitsUserRequests, Type: TypeText, Scope: ScopeNode, check: checkUserLimits(LimitsUserRequests),
		Help: "Maximum requests per second of a user on each node: USER=NUMBER pairs separated by spaces, where * is every other user except root."},
	{Name: LimitsWriteTimeout, Type: TypeDuration, Default: "1m", Scope: ScopeNode, Restart: true, min: "1s", max: "24h",
		Help: "How long a client may accept no data of a response before it is disconnected."},
	{Name: MountpathAutoEnable, Type: TypeBool, Default: "false", Scope: ScopeNode,
		Help: "Automatically enable a mountpath that was disabled for a fault once its disk is healthy again."},
	{Name: MountpathIOErrLimit, Type: TypeInt, Default: "10", Scope: ScopeNode, min: "0", max: "1000000",
		Help: "Number of minor I/O errors per minute after which a mountpath is disabled if a probe also fails. A severe error disables it immediately. A mountpath with read errors in more files than this is drained."},
	{Name: MountpathOutOfSpace, Type: TypePercent, Default: "90%", Scope: ScopeNode, min: "50%", max: "99%",
		Help: "Share of a filesystem that client writes can always fill. The space reserve is at most the remainder."},
	{Name: MountpathProbe, Type: TypeDuration, Default: "5s", Scope: ScopeNode, min: "1s", max: "1h",
		Help: "Interval between the health probes of a mountpath. A probe writes, syncs, reads and removes a small file."},
	{Name: MountpathSleep, Type: TypeDuration, Default: "0s", Scope: ScopeNode, max: "24h",
		Help: "How long a disk is idle before ais stops probing it, so that it can spin down; 0 means never. Inspection then runs at inspect.bandwidth."},
	{Name: MountpathSlow, Type: TypeInt, Default: "4", Scope: ScopeNode, check: checkSlow,
		Help: "Report a disk as slow, and avoid it, while it is this many times slower than its peers (3 to 1000); 0 turns the check off."},
	{Name: NetTCPCongestion, Type: TypeText, Default: "", Scope: ScopeNode, Restart: true, check: checkCongestion,
		Help: "TCP congestion control for client connections, such as cubic or reno; empty uses the system default."},
	{Name: NetTrustedProxies, Type: TypeText, Default: "", Scope: ScopeCluster, check: checkTrustedProxies,
		Help: "Comma-separated CIDR ranges of reverse proxies whose forwarded scheme and client address are trusted; empty trusts none."},
	{Name: NotifyBrokerPasswords, Type: TypeText, Scope: ScopeCluster, check: checkWebhookTokens, secret: true,
		Help: "Passwords for the brokers in notify.brokers: NAME=PASSWORD pairs in printable ASCII, separated by spaces."},
	{Name: NotifyBrokers, Type: TypeText, Scope: ScopeCluster, check: checkBrokers, secret: true, discreet: true,
		Help: "Kafka, NATS and AMQP brokers for bucket events: NAME=URL pairs separated by spaces, such as orders=kafka://USER@HOST:9092/TOPIC."},
	{Name: NotifyStatus, Type: TypeText, Scope: ScopeCluster, check: checkReceiverName,
		Help: "Name of the webhook or broker that gets each change of the warnings in the cluster's status."},
	{Name: NotifyWebhookTimeouts, Type: TypeText, Scope: ScopeCluster, check: checkWebhookTimeouts,
		Help: "How long a webhook in notify.webhooks may take for one event: NAME=DURATION pairs separated by spaces, from 1s to 1h. Other webhooks have 1m."},
	{Name: NotifyWebhookTokens, Type: TypeText, Scope: ScopeCluster, check: checkWebhookTokens, secret: true,
		Help: "Bearer tokens for the webhooks in notify.webhooks: NAME=TOKEN pairs separated by spaces."},
	{Name: NotifyWebhooks, Type: TypeText, Default: "", Scope: ScopeCluster, check: checkWebhooks, secret: true,
		Help: "Webhooks for bucket events: NAME=URL pairs separated by spaces, each with a unique name of letters, digits, - and _, and an http or https URL."},
	{Name: RebalanceBandwidth, Type: TypeSize, Default: "0", Scope: ScopeNode,
		Help: "Maximum bytes per second that a node copies for backfill, resilver and shard repair together; 0 means no limit."},
	{Name: RebalanceCompression, Type: TypeText, Default: "never", Scope: ScopeCluster, check: checkCompression,
		Help: "Compress the objects and shards that a rebalance sends over the network: never or always."},
	{Name: RebalanceDestRetryTime, Type: TypeDuration, Default: "2m", Scope: ScopeCluster, min: "1s", max: "24h",
		Help: "How long a backfill waits for a reply before it turns to other sources and retries the silent one later."},
	{Name: RebalanceEnabled, Type: TypeBool, Default: "true", Scope: ScopeCluster,
		Help: "Start a rebalance automatically when the cluster map changes. 'ais start rebalance' works either way."},
	{Name: RebalanceMultiplier, Type: TypeInt, Default: "2", Scope: ScopeNode, min: "1", max: "64",
		Help: "Parallelism of data movement on a target: each unit has 6 reads of 4 MiB in flight, and runs 4 backfill workers and 16 resilver workers. While clients wait, each unit may use 1/6 of the cores, or 1/3 to restore redundancy."},
	{Name: RebalanceQuiescent, Type: TypeDuration, Default: "10s", Scope: ScopeCluster, max: "24h",
		Help: "How long a finished job of any kind stays listed as active."},
	{Name: RemoteReadOnly, Type: TypeBool, Default: "false", Scope: ScopeCluster,
		Help: "Change nothing on any remote. This suspends replication, site settings, archiving and its cleanup, writes to cached buckets, bucket events and status messages. A restored node sets it. The role operator cannot change it."},
	{Name: ResilverEnabled, Type: TypeBool, Default: "true", Scope: ScopeNode,
		Help: "Start a resilver automatically when the mountpaths of a target change. 'ais start resilver' works either way."},
	{Name: S3CORSOrigins, Type: TypeText, Scope: ScopeCluster, check: checkOrigins,
		Help: "Space-separated origins whose web pages may use the buckets that have no CORS rules. Each can have one * as a wildcard."},
	{Name: S3CustomerKeys, Type: TypeText, Default: KeysByLocal, Scope: ScopeCluster, check: checkCustomerKeys,
		Help: "Connections that may carry customer-provided encryption keys (SSE-C): tls, local (TLS or the same machine) or any."},
	{Name: S3Domain, Type: TypeText, Default: "", Scope: ScopeCluster, check: checkDomainList,
		Help: "Space-separated domains for virtual-hosted-style requests (BUCKET.s3.example.com); empty allows only path-style requests."},
	{Name: S3KMSKeys, Type: TypeText, Default: "", Scope: ScopeCluster,
		Help: "Space-separated key names that clients may use with aws:kms, in addition to the default key; empty allows any name."},
	{Name: S3Ownership, Type: TypeText, Default: "auto", Scope: ScopeCluster, check: checkOwnership,
		Help: "Default object ownership of buckets: BucketOwnerEnforced (ACLs are off), auto (the bucket's owner owns all objects, and their ACLs apply), BucketOwnerPreferred, ObjectWriter or none."},
	{Name: S3Region, Type: TypeText, Default: "us-east-1", Scope: ScopeCluster, check: checkRegion,
		Help: "Region that S3 clients must sign for and that GetBucketLocation returns. Until it is set, any region is accepted."},
	{Name: S3SignatureV2, Type: TypeBool, Default: "true", Scope: ScopeCluster,
		Help: "Accept S3 requests signed with AWS Signature Version 2."},
	{Name: S3UploadExpiry, Type: TypeDuration, Default: "0s", Scope: ScopeCluster, max: "87600h",
		Help: "Age at which the daily expire job aborts an unfinished multipart upload in any bucket; 0 leaves that to lifecycle rules."},
	{Name: S3VaultKey, Type: TypeText, Default: "", Scope: ScopeCluster, check: checkVaultKey,
		Help: "Transit key for SSE-KMS requests that name no key. Once it is set, all new SSE-KMS objects use Vault."},
	{Name: S3WebsiteDomain, Type: TypeText, Default: "", Scope: ScopeCluster, check: checkDomainList,
		Help: "Space-separated domains for static website hosting (BUCKET.s3-website.example.com); empty turns it off."},
	{Name: UpgradeFinalizeAfter, Type: TypeDuration, Default: "168h", Scope: ScopeCluster, max: "87600h",
		Help: "How long nodes can go back to the previous release after the last one is upgraded; 0 means until 'ais cluster finalize'."},
	{Name: VacuumCopyTime, Type: TypeDuration, Default: "12h", Scope: ScopeNode, max: "720h",
		Help: "How long a file-by-file backup of a cluster of one node may take. Files that vacuum or erasure coding has emptied keep their space that long; 0 frees it at once."},
	{Name: VacuumGarbage, Type: TypePercent, Default: "30%", Scope: ScopeNode, min: "1%", max: "100%",
		Help: "Share of deleted data at which a volume is vacuumed (compacted). The threshold drops as free space runs low, and is at most 10% for a requested vacuum."},
	{Name: VacuumMinAge, Type: TypeDuration, Default: "0s", Scope: ScopeNode, max: "8760h",
		Help: "Minimum time between the last write to a volume and its automatic vacuum."},
	{Name: VolumeSealAt, Type: TypePercent, Default: "95%", Scope: ScopeNode, min: "10%", max: "100%",
		Help: "Share of volume.size at which a volume is sealed and takes no more writes."},
	{Name: VolumeSize, Type: TypeSize, Default: "1GiB", Scope: ScopeNode, min: "16MiB", max: "64GiB",
		Help: "Size of new volumes. Volumes are smaller on a filesystem of less than 64 times this size."},
}

// Range returns the smallest and the largest value of a numeric key; "" means that there is no such bound.
func (s *Setting) Range() (least, most string) { return s.min, s.max }

// Settings is every configuration key, by name.
func Settings() []Setting { return slices.Clone(settings[:]) }

// IsPublicSetting reports whether name is a configuration key whose value holds no secret.
func IsPublicSetting(name string) bool {
	s, ok := findSetting(name)
	return ok && !s.secret
}

func findSetting(name string) (*Setting, bool) {
	i, ok := slices.BinarySearchFunc(settings[:], name, func(s Setting, n string) int { return strings.Compare(string(s.Name), n) })
	if !ok {
		return nil, false
	}
	return &settings[i], true
}

// settingFor finds a key that may be set on node, the text of an ais.NodeID ("" is the cluster).
func settingFor(node, name string) (*Setting, error) {
	s, ok := findSetting(name)
	if !ok {
		return nil, unknownKeyError(name)
	}
	if node == "" {
		return s, nil
	}
	if _, err := ais.ParseNodeID(node); err != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounConfig, "node %.100q: %w", node, err)
	}
	if s.Scope != ScopeNode {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s applies to the whole cluster: set it with 'ais config cluster', not on node %s", name, node)
	}
	return s, nil
}

// checkSetting reports why node must not have this value for that key.
func checkSetting(node, name, value string) error {
	s, err := settingFor(node, name)
	if err != nil {
		return err
	}
	if _, err = s.parse(value); err != nil {
		return err
	}
	return checkProposed(s.Name, value)
}

// parse reads a value of the key and holds it to the key's bounds.
func (s *Setting) parse(text string) (Value, error) {
	hide := s.secret
	v, err := ParseValue(s.Type, text)
	if err == nil && s.check != nil {
		err = s.check(text)
		hide = s.secret && !s.discreet
	}
	if err != nil && hide {
		return Value{}, ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: invalid value (not shown, it may hold a password). %s", s.Name, s.Help)
	}
	if err != nil {
		return Value{}, ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %w", s.Name, err)
	}
	outside := func(bound string, sign int64) bool {
		if bound == "" {
			return false
		}
		b, err := ParseValue(s.Type, bound)
		if err != nil {
			panic(err) // the table is wrong
		}
		return (v.number-b.number)*sign < 0
	}
	if outside(s.min, 1) {
		return Value{}, ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %s is out of range: use at least %s", s.Name, text, s.min)
	}
	if outside(s.max, -1) {
		return Value{}, ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %s is out of range: use at most %s", s.Name, text, s.max)
	}
	return v, nil
}

func checkCongestion(s string) error {
	if len(s) > 15 || strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789_-") != "" {
		return ais.Errorf(ais.Invalid, "%q is not the name of a congestion control, such as cubic", s)
	}
	return nil
}

// ParseTrustedProxies parses a value of NetTrustedProxies. Spaces around a range are ignored.
func ParseTrustedProxies(s string) ([]netip.Prefix, error) {
	if s == "" {
		return nil, nil
	}
	var ranges []netip.Prefix
	for text := range strings.SplitSeq(s, ",") {
		p, err := netip.ParsePrefix(strings.TrimSpace(text))
		if err != nil || p.Addr().Is4In6() {
			return nil, ais.Errorf(ais.Invalid, "%q is not a CIDR range, such as 10.0.0.0/8 or fd00::1/128", text)
		}
		ranges = append(ranges, p.Masked())
	}
	return ranges, nil
}

func checkTrustedProxies(s string) error {
	_, err := ParseTrustedProxies(s)
	return err
}

// checkSlow refuses factors by which healthy disks differ.
func checkSlow(s string) error {
	if n, err := strconv.ParseInt(s, 10, 64); err != nil || n != 0 && (n < 3 || n > 1000) {
		return ais.Errorf(ais.Invalid, "%s is out of range: want 3 to 1000, or 0 to turn the check off", s)
	}
	return nil
}

func checkCompression(s string) error {
	if s != "never" && s != "always" {
		return ais.Errorf(ais.Invalid, "%q: want never or always", s)
	}
	return nil
}

func checkBrokers(s string) error {
	_, err := notify.ParseBrokers(s)
	return err
}

func checkWebhookTimeouts(s string) error {
	_, err := notify.ParseTimeouts(s)
	return err
}

func checkWebhookTokens(s string) error {
	_, err := notify.ParseTokens(s)
	return err
}

func checkWebhooks(s string) error {
	_, err := notify.ParseWebhooks(s)
	return err
}

func checkOrigins(s string) error {
	for origin := range strings.FieldsSeq(s) {
		if strings.Count(origin, "*") > 1 || strings.Contains(origin, ",") {
			return ais.Errorf(ais.Invalid, "%q is not an origin such as https://*.example.com: separate origins by spaces, and use at most one * in each", origin)
		}
	}
	return nil
}

func checkDomainList(s string) error {
	domains := strings.Split(s, " ")
	for i, domain := range domains {
		if err := checkDomain(domain); err != nil {
			return err
		}
		for k, other := range domains {
			if k != i && strings.HasSuffix("."+domain, "."+other) {
				return ais.Errorf(ais.Invalid, "%q and %q overlap, so a host name could mean two buckets", domain, other)
			}
		}
	}
	return nil
}

func checkDomain(s string) error {
	if s == "" {
		return nil
	}
	for label := range strings.SplitSeq(s, ".") {
		if label == "" || len(label) > 63 || label[0] == '-' || label[len(label)-1] == '-' ||
			strings.Trim(label, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
			return ais.Errorf(ais.Invalid, "%q is not a domain name in lower case, such as s3.example.com", s)
		}
	}
	if len(s) > 253 {
		return ais.Errorf(ais.Invalid, "domain name of %d bytes: at most 253", len(s))
	}
	return nil
}

// Values of S3CustomerKeys.
const (
	KeysByTLS   = "tls"
	KeysByLocal = "local"
	KeysByAny   = "any"
)

func checkCustomerKeys(s string) error {
	if s != KeysByTLS && s != KeysByLocal && s != KeysByAny {
		return ais.Errorf(ais.Invalid, "%q: want tls, local or any", s)
	}
	return nil
}

func checkRegion(s string) error {
	if s == "" || len(s) > 64 || strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return ais.Errorf(ais.Invalid, "%q is not the name of a region, such as us-east-1", s)
	}
	return nil
}

// ownerships are the values of S3Ownership.
var ownerships = [...]string{"auto", "BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter", "none"}

func checkOwnership(s string) error {
	if slices.Contains(ownerships[:], s) {
		return nil
	}
	return ais.Errorf(ais.Invalid, "%q is not an object ownership: want auto, BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter or none", s)
}

// unknownKeyError names the known key that comes nearest, if one is near.
func unknownKeyError(name string) error {
	known := make([]string, len(settings))
	for i := range settings {
		known[i] = string(settings[i].Name)
	}
	return ais.NounErrorf(ais.Invalid, ais.NounConfig, "unknown configuration key %.100q%s", name,
		userinput.Suggest(name, known, "'ais show config cluster' lists the keys"))
}
