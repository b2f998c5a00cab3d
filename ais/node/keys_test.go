package node

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/ais/diskservice"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath/volume"
)

// keyEffect shows the effect of one configuration key. It has either value and holds, or test.
type keyEffect struct {
	from  string      // a value for which holds is false; "" is the default
	value string      // a value for which holds is true
	holds func() bool // observes the node's behavior, or the option that a part reads

	test string // "file:Test" of a test that sets the key and asserts its effect
}

// keyEffects has a row for every configuration key.
func keyEffects(n *keyNode) map[control.Name]keyEffect {
	when := func(value string, holds func() bool) keyEffect { return keyEffect{value: value, holds: holds} }
	stores := func() volume.Config { return volumeConfig(n.configured()) }
	const (
		customerKey = "X-Amz-Server-Side-Encryption-Customer-Algorithm: AES256"
		insecure    = "secure connection"
		restPath    = "/v1/openapi.yaml" // an object's key if the host names a bucket
	)
	congestion := "reno" // Linux allows it to every process
	if n.congestion() == congestion {
		congestion = "cubic"
	}
	return map[control.Name]keyEffect{
		control.AuditLogRequests: {test: "ais/node/observe_test.go:TestAuditLogSettings"},
		control.AuditLogSize:     {test: "ais/node/observe_test.go:TestAuditLogSettings"},

		control.BlockPortal:        {test: "proxy/restapi/devices_test.go:TestDeviceURLsNameThePortalSetting"},
		control.BucketCompression:  when("zstd", func() bool { return n.newBucket().Compression == "zstd" }),
		control.BucketIgnoreACLs:   when("true", func() bool { return n.newBucket().ACLs == "ignored" }),
		control.BucketPolicy:       when("copies=1", func() bool { return n.newBucket().Policy == "copies=1" }),
		control.BucketQuotaBytes:   when("7MiB", func() bool { return n.newBucket().QuotaBytes == 7<<20 }),
		control.BucketQuotaObjects: when("7", func() bool { return n.newBucket().QuotaObjects == 7 }),
		control.BucketTrimSlashes:  when("true", func() bool { return n.newBucket().TrimSlashes }),
		control.ChecksumVerifyGet:  when("false", func() bool { return !stores().VerifyGet }),

		control.ClusterBrake:       {test: "cmap/consensus/settings_test.go:TestOutAfterAndBrakeApplyAtOnce"},
		control.ClusterEncryptData: {test: "ais/node/plaindata_test.go:TestPlainData"},
		control.ClusterLease:       when("1m", func() bool { return n.leaseLeft() > 6*time.Second }),
		control.ClusterOutAfter:    {test: "cmap/consensus/settings_test.go:TestOutAfterAndBrakeApplyAtOnce"},

		control.ConsoleSandbox: when("false", func() bool { return !strings.HasPrefix(n.s3("GET /").header.Get("Content-Security-Policy"), "sandbox") }),

		control.ECArrivalSize:  {test: "test/integration/arrival_test.go:TestCodingOnArrival"},
		control.ECIdle:         when("7m", func() bool { return n.packRequest().Idle == 7*time.Minute }),
		control.ECRewriteAfter: {test: "cmap/autocode/next_test.go:TestWideSetsAreHeldUntilTheHardwareIsSteady"},
		control.ECSetSize:      when("7MiB", func() bool { return n.packRequest().Size == 7<<20 }),

		control.RemoteReadOnly: {test: "ais/node/restored_test.go:TestACopyChangesNoRemoteUntilResumed"},

		control.FeedRetention: {test: "test/integration/replicate_test.go:TestReplicateToAnotherCluster"},

		control.InspectArchiveBandwidth: {test: "xact/archive/inspect_test.go:TestAnInspectionKeepsToItsBandwidth"},
		control.InspectArchivePeriod:    {test: "xact/archive/inspect_test.go:TestInspectionsAreDueOnceInAPeriod"},
		control.InspectArchiveSample:    {test: "xact/archive/inspect_test.go:TestConsecutiveInspectionsReadEveryCopyOnce"},

		control.InspectBandwidth: when("7MiB", func() bool { return n.inspectBandwidth() == 7<<20 }),
		control.InspectPeriod:    when("1h", func() bool { return n.inspectionDue(time.Hour) }),

		control.JobsBandwidth:        {test: "xact/runner/ec_test.go:TestWorkerPreferenceAndBandwidth"},
		control.JobsCPUs:             {test: "xact/runner/part_test.go:TestLimitsOnVacuum"},
		control.JobsMemory:           when("77MiB", func() bool { return n.runner().Memory == 77<<20 }),
		control.JobsPreferredTargets: {test: "xact/runner/ec_test.go:TestWorkerPreferenceAndBandwidth"},
		control.JobsScratch:          {test: "xact/runner/part_test.go:TestLimitsOnVacuum"},
		control.JobsTasks:            when("7", func() bool { return n.runner().Tasks == 7 }),

		control.LimitsFairShare:     {test: "proxy/fairshare/sharer_test.go:TestOnlySeveralUsersAreQueued"},
		control.LimitsUserBandwidth: {test: "proxy/fairshare/sharer_test.go:TestBandwidthLimits"},
		control.LimitsUserRequests:  {test: "proxy/fairshare/sharer_test.go:TestRequestLimits"},

		control.LimitsBodyTimeout: when("7s", func() bool {
			return n.frontConfig().BodyTimeout == 7*time.Second && n.transportConfig().ClientPause == 7*time.Second
		}),
		control.LimitsConnections:  when("17", func() bool { return n.frontConfig().Connections == 17 }),
		control.LimitsDrainTimeout: when("7s", func() bool { return n.frontConfig().DrainTimeout == 7*time.Second }),
		control.LimitsHeaderSize: when("777KiB", func() bool {
			return n.frontConfig().HeaderBytes == 777<<10 && n.transportConfig().HeaderBytes > 777<<10
		}),
		control.LimitsHeaderTimeout: when("7s", func() bool { return n.frontConfig().HeaderTimeout == 7*time.Second }),
		control.LimitsIdleTimeout:   when("7s", func() bool { return n.frontConfig().IdleTimeout == 7*time.Second }),
		control.LimitsRequests:      when("17", func() bool { return n.frontConfig().Requests == 17 }),
		control.LimitsUploadsMemory: when("14MiB", func() bool { return stores().StageBuffers == 7 }),
		control.LimitsWriteTimeout:  when("7s", func() bool { return n.frontConfig().WriteTimeout == 7*time.Second }),

		control.MountpathAutoEnable: when("true", func() bool { return diskservice.HealthConfig(n.configured()).AutoEnable }),
		control.MountpathIOErrLimit: when("7", func() bool { return diskservice.HealthConfig(n.configured()).ErrorLimit == 7 }),
		control.MountpathOutOfSpace: when("85%", func() bool {
			c := stores()
			reserve := c.Reserve(1000<<20, 0)
			return reserve > 100<<20 && reserve <= 150<<20
		}),
		control.MountpathProbe: when("7s", func() bool { return diskservice.HealthConfig(n.configured()).Probe == 7*time.Second }),
		control.MountpathSleep: when("7m", func() bool { return diskservice.HealthConfig(n.configured()).Sleep == 7*time.Minute }),
		control.MountpathSlow:  when("7", func() bool { return diskservice.HealthConfig(n.configured()).Slow == 7 }),

		control.NetTCPCongestion: when(congestion, func() bool { return n.congestion() == congestion }),
		control.NetTrustedProxies: when("127.0.0.0/8", func() bool {
			return n.s3("PUT /photos/key", customerKey, "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: http").says(insecure)
		}),
		control.NotifyBrokerPasswords: {test: "test/integration/broker_test.go:TestBrokerSecrets"},
		control.NotifyBrokers:         {test: "test/integration/broker_test.go:TestBrokerKills"},
		control.NotifyStatus:          {test: "test/integration/warnings_test.go:TestWarningsReachAWebhook"},
		control.NotifyWebhookTimeouts: {test: "proxy/events/webhooks_test.go:TestWebhooksGetTheirTimeouts"},
		control.NotifyWebhookTokens:   {test: "proxy/events/webhooks_test.go:TestWebhooksGetTheirTokens"},
		control.NotifyWebhooks:        {test: "test/integration/webhook_test.go:TestWebhookAfterCrash"},

		control.RebalanceBandwidth:     when("7MiB", func() bool { return n.shards.Budget.Bandwidth() == 7<<20 }),
		control.RebalanceCompression:   when("always", func() bool { return n.dispatch.Filling().Compress }),
		control.RebalanceDestRetryTime: when("7s", func() bool { return n.dispatch.Filling().SourceTimeout == 7*time.Second }),
		control.RebalanceEnabled:       when("false", func() bool { return !n.dispatch.Filling().Enabled }),
		control.RebalanceMultiplier:    when("7", func() bool { return n.dispatch.Filling().Multiplier == 7 }),
		control.RebalanceQuiescent:     {from: "24h", value: "0s", holds: func() bool { return !n.listsFinishedJobAsActive() }},
		control.ResilverEnabled:        when("false", func() bool { return !n.dispatch.Resilvering() }),

		control.S3CORSOrigins: when("https://app.test", func() bool {
			return n.s3("GET /photos", "Origin: https://app.test").header.Get("Access-Control-Allow-Origin") == "https://app.test"
		}),
		control.S3CustomerKeys: when("tls", func() bool { return n.s3("PUT /photos/key", customerKey).says(insecure) }),
		control.S3Domain:       when("s3.test", func() bool { return n.s3("GET "+restPath, "Host: photos.s3.test").says("NoSuchKey") }),
		control.S3KMSKeys: when("one two", func() bool {
			return n.s3("PUT /photos/key", "X-Amz-Server-Side-Encryption: aws:kms", "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id: three").says("'three' does not exist")
		}),
		control.S3VaultKey: when("main", func() bool {
			return n.s3("PUT /photos/key", "X-Amz-Server-Side-Encryption: aws:kms").says("KMS key")
		}),
		control.S3Ownership: when("ObjectWriter", func() bool { return n.s3("GET /photos?ownershipControls").says("ObjectWriter") }),
		control.S3Region:    when("eu-north-7", func() bool { return n.s3("GET /photos").says("eu-north-7") }),
		control.S3SignatureV2: when("false", func() bool {
			// The signature is wrong, which gets 403 where version 2 is accepted.
			return n.s3("GET /", "Date: "+time.Now().UTC().Format(http.TimeFormat), "Authorization: AWS "+testKey+":"+strings.Repeat("A", 27)+"=").status == http.StatusBadRequest
		}),
		control.S3UploadExpiry: {test: "xact/expire/uploads_test.go:TestUploadExpiry"},
		control.S3WebsiteDomain: when("site.test", func() bool {
			return n.s3("GET "+restPath, "Host: photos.site.test").says("NoSuchWebsiteConfiguration")
		}),

		control.UpgradeFinalizeAfter: {test: "cmap/upgrade/upgrade_test.go:TestTheSettingChangesThePeriod"},

		control.VacuumCopyTime: when("3h", func() bool { return stores().CopyWait == 3*time.Hour }),
		control.VacuumGarbage:  when("75%", func() bool { return stores().VacuumGarbage == 0.75 }),
		control.VacuumMinAge:   when("7m", func() bool { return stores().VacuumMinAge == 7*time.Minute }),
		control.VolumeSealAt:   when("75%", func() bool { return stores().SealAt == 0.75 }),
		control.VolumeSize:     when("77MiB", func() bool { return stores().VolumeSize == 77<<20 }),
	}
}

// Each key is changed on one running node. A key that may be set for a node is set there, and not for the cluster.
func TestEveryConfigKeyHasAnEffect(t *testing.T) {
	t.Parallel()
	n := openKeyNode(t, (*node).openAndServe)
	call(n, func(ctx context.Context) (*api.Bucket, error) {
		return n.client.CreateBucket(ctx, api.BucketCreate{Name: "photos"})
	})
	effects := keyEffects(n)
	for _, s := range control.Settings() {
		t.Run(string(s.Name), func(t *testing.T) {
			e, ok := effects[s.Name]
			if !ok {
				t.Fatal("the key has no row in keyEffects")
			}
			if e.test != "" {
				checkTestSetsKey(t, e.test, s.Name)
				return
			}
			n.t = t
			defer n.set(s, "")
			n.set(s, e.from)
			n.eventually("the effect to be absent before the change", func() bool { return !e.holds() })
			n.set(s, e.value)
			n.eventually("the effect of "+e.value, e.holds)
		})
	}
}

// A node that was down during a change learns of it while it starts, possibly after it has opened its stores.
func TestAChangeDuringTheStartReachesTheStores(t *testing.T) {
	t.Parallel()
	n := openKeyNode(t, (*node).open)
	stores, err := n.holds()
	mustSucceed(t, err)
	reserve := func() int64 { return stores.Disks().Status()[0].Stats.Reserve }
	before := reserve()
	// The first lowers the reserve of a large filesystem, the second that of a small one.
	change := control.ConfigSet{Values: map[string]string{string(control.VolumeSize): "16MiB", string(control.MountpathOutOfSpace): "99%"}}
	index, _, err := n.replica.Propose(t.Context(), change)
	mustSucceed(t, err)
	mustSucceed(t, n.state.Reach(t.Context(), index))
	n.group.start("configuration", storePhase, n.followConfig)
	n.eventually("a lower reserve", func() bool { return reserve() < before })
}
