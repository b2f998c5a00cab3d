package restapi

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/proxy/gate"
)

const (
	objectsPrefix = "/v1/objects/"
	bucketsPrefix = "/v1/buckets/"
	documentPath  = "/v1/openapi.yaml"

	eventsPattern = "/v1/xactions/{id}/events"
)

// route is one row of the API: what openapi.yaml describes, no more and no less.
type route struct {
	method, pattern string
	right           right
	takes           takes
	// control answers small requests by small replies, through chi. nil: the request is answered on the
	// connection itself (object, list, sendDocument).
	control func(h *Handler, w http.ResponseWriter, r *http.Request) error
}

// right says who may use a route: an action of administration, such as gate.ViewCluster, or one of these.
type right string

const (
	administrators right = "" // gate.Administer; it is the zero value, so that a forgotten right opens nothing
	// rootKey is for the routes that reveal secret keys, or can bring back revoked ones. No policy allows them.
	rootKey right = "root"
	// ownCheck is for the routes that any caller may use, or whose handlers decide.
	ownCheck right = "any caller"
	// noCaller is for a sign-in.
	noCaller right = "unsigned"
)

// takes says what a route accepts beside its URL.
type takes uint8

const (
	ifMatch takes = 1 << iota // it evaluates If-Match, which the others refuse
	noBody                    // it is a write that has all its arguments in the URL
)

// routes is every route there is.
var routes = [...]route{
	{http.MethodGet, "/v1/buckets", ownCheck, 0, (*Handler).listBuckets},
	{http.MethodPost, "/v1/buckets", ownCheck, 0, (*Handler).createBucket},
	{http.MethodGet, "/v1/removed-buckets", ownCheck, 0, listRemovedBuckets},
	{http.MethodPost, "/v1/buckets/{bucket}/undelete", ownCheck, 0, undeleteBucket},
	{http.MethodPost, "/v1/buckets/{bucket}/erase", administrators, 0, eraseBucket},
	{http.MethodGet, "/v1/buckets/{bucket}", ownCheck, 0, (*Handler).getBucket},
	{http.MethodPatch, "/v1/buckets/{bucket}", ownCheck, ifMatch, (*Handler).changeBucket},
	{http.MethodDelete, "/v1/buckets/{bucket}", ownCheck, noBody, (*Handler).deleteBucket},
	{http.MethodGet, "/v1/buckets/{bucket}/usage", ownCheck, 0, (*Handler).getUsage},
	{http.MethodGet, "/v1/buckets/{bucket}/sizes", ownCheck, 0, getSizes},
	{http.MethodGet, "/v1/buckets/{bucket}/actions", ownCheck, 0, getFolderActions},
	{http.MethodPost, "/v1/buckets/{bucket}/bulk", ownCheck, 0, startBulk},
	{http.MethodPost, "/v1/buckets/{bucket}/bulk/{id}/stop", ownCheck, 0, stopBulk},
	{http.MethodGet, "/v1/buckets/{bucket}/retained", ownCheck, 0, getRetained},
	{http.MethodGet, "/v1/buckets/{bucket}/grants", ownCheck, 0, (*Handler).listGrants},
	{http.MethodPost, "/v1/buckets/{bucket}/grants", ownCheck, 0, (*Handler).allowGrant},
	{http.MethodPost, "/v1/buckets/{bucket}/grants/revoke", ownCheck, 0, (*Handler).revokeGrant},
	{http.MethodGet, "/v1/buckets/{bucket}/public", ownCheck, 0, (*Handler).getPublicAccess},
	{http.MethodPut, "/v1/buckets/{bucket}/public", ownCheck, 0, (*Handler).changePublicAccess},
	{http.MethodGet, "/v1/buckets/{bucket}/snapshots", ownCheck, 0, (*Handler).listBucketSnapshots},
	{http.MethodPost, "/v1/buckets/{bucket}/snapshots", ownCheck, 0, (*Handler).createBucketSnapshot},
	{http.MethodDelete, "/v1/buckets/{bucket}/snapshots/{snapshot}", ownCheck, noBody, (*Handler).deleteBucketSnapshot},
	{http.MethodGet, "/v1/buckets/{bucket}/rollback", ownCheck, 0, previewRollback},
	{http.MethodPost, "/v1/buckets/{bucket}/rollback", ownCheck, 0, startRollback},
	{http.MethodGet, "/v1/buckets/{bucket}/objects", ownCheck, 0, nil},
	{http.MethodGet, zipPattern, ownCheck, 0, nil},
	{http.MethodGet, "/v1/buckets/{bucket}/changes", ownCheck, 0, (*Handler).getChanges},
	{http.MethodGet, "/v1/buckets/{bucket}/replication", ownCheck, 0, (*Handler).getReplication},
	{http.MethodGet, "/v1/buckets/{bucket}/pairing", ownCheck, 0, (*Handler).servePairing},
	{http.MethodPut, "/v1/buckets/{bucket}/pairing", ownCheck, 0, (*Handler).servePairing},
	{http.MethodPost, "/v1/buckets/{bucket}/pairing", ownCheck, 0, (*Handler).serveInquiry},
	{http.MethodPut, "/v1/replicas/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodGet, "/v1/objects/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodHead, "/v1/objects/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodPut, "/v1/objects/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodDelete, "/v1/objects/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodPost, batchPath, ownCheck, 0, nil},
	{http.MethodGet, "/v1/buckets/{bucket}/archive", ownCheck, 0, (*Handler).listArchive},
	{http.MethodGet, "/v1/archive/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodPut, "/v1/archive/{bucket}/{name}", ownCheck, 0, nil},
	{http.MethodGet, "/v1/cluster", ownCheck, 0, (*Handler).getCluster},
	{http.MethodGet, "/v1/cluster/map", ownCheck, 0, (*Handler).getMap},
	{http.MethodGet, "/v1/cluster/space", gate.ViewCluster, 0, (*Handler).getSpace},
	{http.MethodGet, "/v1/cluster/ok-to-stop", gate.ViewCluster, 0, (*Handler).checkStop},
	{http.MethodGet, "/v1/cluster/export", rootKey, 0, (*Handler).export},
	{http.MethodGet, "/v1/cluster/audit", gate.ManageJobs, 0, (*Handler).audit},
	{http.MethodGet, "/v1/cluster/performance", gate.ViewCluster, 0, (*Handler).getPerformance},
	{http.MethodGet, "/v1/cluster/performance/history", gate.ViewCluster, 0, (*Handler).getHistory},
	{http.MethodGet, "/v1/cluster/top", gate.ViewLogs, 0, (*Handler).getTop},
	{http.MethodPost, "/v1/cluster/finalize", gate.ManageNodes, noBody, (*Handler).finalizeUpgrade},
	{http.MethodPost, "/v1/cluster/force-new", rootKey, 0, (*Handler).forceNew},
	{http.MethodPost, "/v1/cluster/new-key", administrators, noBody, (*Handler).newRootKey},
	{http.MethodPost, "/v1/cluster/nodes/{node}/maintenance", gate.ManageNodes, noBody, (*Handler).maintainNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/activate", gate.ManageNodes, noBody, (*Handler).activateNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/decommission", gate.ManageNodes, noBody, (*Handler).decommissionNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/primary", gate.ManageNodes, noBody, (*Handler).makePrimary},
	{http.MethodPost, "/v1/cluster/nodes/{node}/forget", gate.ManageNodes, noBody, (*Handler).forgetNode},
	{http.MethodGet, "/v1/cluster/nodes/{node}/moves", ownCheck, 0, (*Handler).getMoves},
	{http.MethodGet, "/v1/cluster/nodes/{node}/losses", ownCheck, 0, (*Handler).getLosses},
	{http.MethodGet, "/v1/config", ownCheck, 0, (*Handler).getConfig},
	{http.MethodPatch, "/v1/config", gate.ChangeConfig, ifMatch, (*Handler).changeConfig},
	{http.MethodGet, "/v1/nodes/{node}/mountpaths", ownCheck, 0, (*Handler).getMountpaths},
	{http.MethodPost, "/v1/nodes/{node}/mountpaths/{verb}", gate.ManageDisks, 0, (*Handler).changeMountpath},
	{http.MethodGet, "/v1/nodes/{node}/log", gate.ViewLogs, 0, (*Handler).getLog},
	{http.MethodGet, "/v1/nodes/{node}/runtime", gate.ViewLogs, 0, (*Handler).getRuntime},
	{http.MethodGet, "/v1/nodes/{node}/config", ownCheck, 0, (*Handler).getNodeConfig},
	{http.MethodPatch, "/v1/nodes/{node}/config", gate.ChangeConfig, ifMatch, (*Handler).changeNodeConfig},
	{http.MethodGet, "/v1/xactions", ownCheck, 0, (*Handler).getXactions},
	{http.MethodPost, "/v1/xactions", gate.ManageJobs, 0, (*Handler).startXaction},
	{http.MethodGet, "/v1/xactions/kinds", ownCheck, 0, (*Handler).getKinds},
	{http.MethodGet, "/v1/xactions/{id}", ownCheck, 0, (*Handler).getXaction},
	{http.MethodPost, "/v1/xactions/{id}/stop", gate.ManageJobs, noBody, (*Handler).stopXaction},
	{http.MethodGet, eventsPattern, ownCheck, 0, nil},
	{http.MethodPost, joinPath, ownCheck, 0, nil},
	{http.MethodPost, "/v1/tokens", ownCheck, 0, (*Handler).createToken},
	{http.MethodGet, "/v1/parse", ownCheck, 0, parseInput},
	{http.MethodGet, "/v1/whoami", ownCheck, 0, (*Handler).whoAmI},
	{http.MethodGet, "/v1/whoami/folders", ownCheck, 0, (*Handler).listFolders},
	{http.MethodGet, "/v1/users", gate.ViewUsers, 0, (*Handler).listUsers},
	{http.MethodPost, "/v1/users", administrators, 0, (*Handler).createUser},
	{http.MethodGet, "/v1/users/{user}", gate.ViewUsers, 0, (*Handler).getUser},
	{http.MethodPatch, "/v1/users/{user}", administrators, ifMatch, (*Handler).changeUser},
	{http.MethodDelete, "/v1/users/{user}", administrators, ifMatch | noBody, (*Handler).deleteUser},
	{http.MethodGet, "/v1/groups", gate.ViewUsers, 0, (*Handler).listGroups},
	{http.MethodPut, "/v1/groups/{group}", administrators, ifMatch, (*Handler).putGroup},
	{http.MethodDelete, "/v1/groups/{group}", administrators, ifMatch | noBody, (*Handler).deleteGroup},
	{http.MethodGet, "/v1/keys", ownCheck, 0, (*Handler).listKeys},
	{http.MethodPost, "/v1/keys", ownCheck, 0, (*Handler).createKey},
	{http.MethodPatch, "/v1/keys/{key}", ownCheck, 0, (*Handler).changeKey},
	{http.MethodDelete, "/v1/keys/{key}", ownCheck, noBody, (*Handler).deleteKey},
	{http.MethodPost, "/v1/keys/{key}/rotate", ownCheck, 0, (*Handler).rotateKey},
	{http.MethodGet, "/v1/access", gate.ViewUsers, 0, (*Handler).checkAccess},
	{http.MethodGet, "/v1/policies", gate.ViewUsers, 0, (*Handler).listPolicies},
	{http.MethodGet, "/v1/policies/{policy}", gate.ViewUsers, 0, (*Handler).getPolicy},
	{http.MethodPut, "/v1/policies/{policy}", administrators, ifMatch, (*Handler).putPolicy},
	{http.MethodDelete, "/v1/policies/{policy}", administrators, ifMatch | noBody, (*Handler).deletePolicy},
	{http.MethodGet, "/v1/identity", gate.ViewUsers, 0, (*Handler).listProviders},
	{http.MethodPost, "/v1/identity", administrators, 0, (*Handler).createProvider},
	{http.MethodDelete, "/v1/identity/{provider}", administrators, noBody, (*Handler).deleteProvider},
	{http.MethodDelete, "/v1/identity/{provider}/logins", administrators, noBody, (*Handler).revokeLogins},
	{http.MethodGet, loginPath, noCaller, 0, (*Handler).listLoginChoices},
	{http.MethodPost, loginPath, noCaller, 0, (*Handler).completeLogin},
	{http.MethodPost, loginBeginPath, noCaller, 0, (*Handler).beginLogin},
	{http.MethodGet, "/v1/remotes", gate.ViewCluster, 0, (*Handler).listRemotes},
	{http.MethodPost, "/v1/remotes", administrators, 0, (*Handler).createRemote},
	{http.MethodDelete, "/v1/remotes/{remote}", administrators, noBody, (*Handler).deleteRemote},
	{http.MethodGet, "/v1/remotes/{remote}/buckets", administrators, 0, (*Handler).listRemoteBuckets},
	{http.MethodGet, "/v1/remotes/{remote}/buckets/{source}", administrators, 0, (*Handler).getRemoteBucket},
	{http.MethodGet, "/v1/remotes/{remote}/buckets/{source}/versions", administrators, 0, (*Handler).listRemoteVersions},
	{http.MethodGet, "/v1/remotes/{remote}/users", rootKey, 0, (*Handler).getRemoteUsers},
	{http.MethodGet, "/v1/remotes/{remote}/ledger", administrators, 0, (*Handler).getImportLedger},
	{http.MethodPatch, "/v1/remotes/{remote}/ledger", administrators, 0, (*Handler).changeImportLedger},
	{http.MethodGet, "/v1/remotes/{remote}/settings", gate.ViewCluster, 0, (*Handler).getSiteSettings},
	{http.MethodPut, "/v1/remotes/{remote}/settings", rootKey, 0, (*Handler).startSiteSettings},
	{http.MethodDelete, "/v1/remotes/{remote}/settings", rootKey, noBody, (*Handler).stopSiteSettings},
	{http.MethodGet, "/v1/site-settings", rootKey, 0, (*Handler).getSettingsInventory},
	{http.MethodPost, "/v1/site-settings", rootKey, 0, (*Handler).receiveSetting},
	{http.MethodGet, "/v1/devices", gate.ViewCluster, 0, (*Handler).listDevices},
	{http.MethodPost, "/v1/devices", administrators, 0, (*Handler).createDevice},
	{http.MethodGet, "/v1/devices/{device}", gate.ViewCluster, 0, (*Handler).getDevice},
	{http.MethodPatch, "/v1/devices/{device}", administrators, ifMatch, (*Handler).changeDevice},
	{http.MethodDelete, "/v1/devices/{device}", administrators, noBody, (*Handler).deleteDevice},
	{http.MethodPost, "/v1/devices/{device}/snapshots/{snapshot}/rollback", administrators, 0, (*Handler).rollbackDevice},
	{http.MethodPost, "/v1/devices/{device}/snapshots", administrators, 0, (*Handler).createSnapshot},
	{http.MethodDelete, "/v1/devices/{device}/snapshots/{snapshot}", administrators, noBody, (*Handler).deleteSnapshot},
	{http.MethodGet, documentPath, ownCheck, 0, nil},
}

// listedBucket recognises GET /v1/buckets/{bucket}/objects.
func listedBucket(ctx *fasthttp.RequestCtx, path []byte) (bucket string, ok bool) {
	rest, ok := bytes.CutPrefix(path, []byte(bucketsPrefix))
	if !ok || !ctx.IsGet() {
		return "", false
	}
	name, ok := bytes.CutSuffix(rest, []byte("/objects"))
	return bucketOfSegment(string(name)), ok && len(name) > 0 && bytes.IndexByte(name, '/') < 0
}

// bucketOfPath returns the bucket that a path names, or "".
func bucketOfPath(path []byte) string {
	for _, prefix := range [...]string{objectsPrefix, bucketsPrefix, archivePrefix, replicasPrefix} {
		if rest, ok := bytes.CutPrefix(path, []byte(prefix)); ok {
			name, _, _ := bytes.Cut(rest, []byte("/"))
			return bucketOfSegment(string(name))
		}
	}
	return ""
}

// bucketOfSegment decodes the one character of BUCKET@SNAPSHOT that clients escape.
func bucketOfSegment(segment string) string { return strings.Replace(segment, "%40", "@", 1) }

// Routes is every route there is, as "GET /v1/buckets".
func Routes() []string {
	all := make([]string, len(routes))
	for i, r := range routes {
		all[i] = r.method + " " + r.pattern
	}
	return all
}
