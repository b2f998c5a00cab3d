package restapi

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"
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
	// control answers small requests by small replies, through chi. nil: the request is answered on the
	// connection itself (object, list, sendDocument).
	control func(h *Handler, w http.ResponseWriter, r *http.Request) error
}

// routes is every route there is.
var routes = [...]route{
	{http.MethodGet, "/v1/buckets", (*Handler).listBuckets},
	{http.MethodPost, "/v1/buckets", (*Handler).createBucket},
	{http.MethodGet, "/v1/removed-buckets", listRemovedBuckets},
	{http.MethodPost, "/v1/buckets/{bucket}/undelete", undeleteBucket},
	{http.MethodPost, "/v1/buckets/{bucket}/erase", eraseBucket},
	{http.MethodGet, "/v1/buckets/{bucket}", (*Handler).getBucket},
	{http.MethodPatch, "/v1/buckets/{bucket}", (*Handler).changeBucket},
	{http.MethodDelete, "/v1/buckets/{bucket}", (*Handler).deleteBucket},
	{http.MethodGet, "/v1/buckets/{bucket}/usage", (*Handler).getUsage},
	{http.MethodGet, "/v1/buckets/{bucket}/sizes", getSizes},
	{http.MethodPost, "/v1/buckets/{bucket}/bulk", startBulk},
	{http.MethodPost, "/v1/buckets/{bucket}/bulk/{id}/stop", stopBulk},
	{http.MethodGet, "/v1/buckets/{bucket}/retained", getRetained},
	{http.MethodGet, "/v1/buckets/{bucket}/grants", (*Handler).listGrants},
	{http.MethodPost, "/v1/buckets/{bucket}/grants", (*Handler).allowGrant},
	{http.MethodPost, "/v1/buckets/{bucket}/grants/revoke", (*Handler).revokeGrant},
	{http.MethodGet, "/v1/buckets/{bucket}/public", (*Handler).getPublicAccess},
	{http.MethodPut, "/v1/buckets/{bucket}/public", (*Handler).changePublicAccess},
	{http.MethodGet, "/v1/buckets/{bucket}/snapshots", (*Handler).listBucketSnapshots},
	{http.MethodPost, "/v1/buckets/{bucket}/snapshots", (*Handler).createBucketSnapshot},
	{http.MethodDelete, "/v1/buckets/{bucket}/snapshots/{snapshot}", (*Handler).deleteBucketSnapshot},
	{http.MethodGet, "/v1/buckets/{bucket}/rollback", previewRollback},
	{http.MethodPost, "/v1/buckets/{bucket}/rollback", startRollback},
	{http.MethodGet, "/v1/buckets/{bucket}/objects", nil},
	{http.MethodGet, zipPattern, nil},
	{http.MethodGet, "/v1/buckets/{bucket}/changes", (*Handler).getChanges},
	{http.MethodGet, "/v1/buckets/{bucket}/replication", (*Handler).getReplication},
	{http.MethodGet, "/v1/buckets/{bucket}/pairing", (*Handler).servePairing},
	{http.MethodPut, "/v1/buckets/{bucket}/pairing", (*Handler).servePairing},
	{http.MethodPost, "/v1/buckets/{bucket}/pairing", (*Handler).serveInquiry},
	{http.MethodPut, "/v1/replicas/{bucket}/{name}", nil},
	{http.MethodGet, "/v1/objects/{bucket}/{name}", nil},
	{http.MethodHead, "/v1/objects/{bucket}/{name}", nil},
	{http.MethodPut, "/v1/objects/{bucket}/{name}", nil},
	{http.MethodDelete, "/v1/objects/{bucket}/{name}", nil},
	{http.MethodPost, batchPath, nil},
	{http.MethodGet, "/v1/buckets/{bucket}/archive", (*Handler).listArchive},
	{http.MethodGet, "/v1/archive/{bucket}/{name}", nil},
	{http.MethodPut, "/v1/archive/{bucket}/{name}", nil},
	{http.MethodGet, "/v1/cluster", (*Handler).getCluster},
	{http.MethodGet, "/v1/cluster/map", (*Handler).getMap},
	{http.MethodGet, "/v1/cluster/ok-to-stop", (*Handler).checkStop},
	{http.MethodGet, "/v1/cluster/export", (*Handler).export},
	{http.MethodGet, "/v1/cluster/audit", (*Handler).audit},
	{http.MethodGet, "/v1/cluster/performance", (*Handler).getPerformance},
	{http.MethodGet, "/v1/cluster/performance/history", (*Handler).getHistory},
	{http.MethodGet, "/v1/cluster/top", (*Handler).getTop},
	{http.MethodPost, "/v1/cluster/finalize", (*Handler).finalizeUpgrade},
	{http.MethodPost, "/v1/cluster/force-new", (*Handler).forceNew},
	{http.MethodPost, "/v1/cluster/new-key", (*Handler).newRootKey},
	{http.MethodPost, "/v1/cluster/nodes/{node}/maintenance", (*Handler).maintainNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/activate", (*Handler).activateNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/decommission", (*Handler).decommissionNode},
	{http.MethodPost, "/v1/cluster/nodes/{node}/primary", (*Handler).makePrimary},
	{http.MethodPost, "/v1/cluster/nodes/{node}/forget", (*Handler).forgetNode},
	{http.MethodGet, "/v1/cluster/nodes/{node}/moves", (*Handler).getMoves},
	{http.MethodGet, "/v1/cluster/nodes/{node}/losses", (*Handler).getLosses},
	{http.MethodGet, "/v1/config", (*Handler).getConfig},
	{http.MethodPatch, "/v1/config", (*Handler).changeConfig},
	{http.MethodGet, "/v1/nodes/{node}/mountpaths", (*Handler).getMountpaths},
	{http.MethodPost, "/v1/nodes/{node}/mountpaths/{verb}", (*Handler).changeMountpath},
	{http.MethodGet, "/v1/nodes/{node}/log", (*Handler).getLog},
	{http.MethodGet, "/v1/nodes/{node}/runtime", (*Handler).getRuntime},
	{http.MethodGet, "/v1/nodes/{node}/config", (*Handler).getNodeConfig},
	{http.MethodPatch, "/v1/nodes/{node}/config", (*Handler).changeNodeConfig},
	{http.MethodGet, "/v1/xactions", (*Handler).getXactions},
	{http.MethodPost, "/v1/xactions", (*Handler).startXaction},
	{http.MethodGet, "/v1/xactions/kinds", (*Handler).getKinds},
	{http.MethodGet, "/v1/xactions/{id}", (*Handler).getXaction},
	{http.MethodPost, "/v1/xactions/{id}/stop", (*Handler).stopXaction},
	{http.MethodGet, eventsPattern, nil},
	{http.MethodPost, joinPath, nil},
	{http.MethodPost, "/v1/tokens", (*Handler).createToken},
	{http.MethodGet, "/v1/parse", parseInput},
	{http.MethodGet, "/v1/whoami", (*Handler).whoAmI},
	{http.MethodGet, "/v1/whoami/folders", (*Handler).listFolders},
	{http.MethodGet, "/v1/users", (*Handler).listUsers},
	{http.MethodPost, "/v1/users", (*Handler).createUser},
	{http.MethodGet, "/v1/users/{user}", (*Handler).getUser},
	{http.MethodPatch, "/v1/users/{user}", (*Handler).changeUser},
	{http.MethodDelete, "/v1/users/{user}", (*Handler).deleteUser},
	{http.MethodGet, "/v1/groups", (*Handler).listGroups},
	{http.MethodPut, "/v1/groups/{group}", (*Handler).putGroup},
	{http.MethodDelete, "/v1/groups/{group}", (*Handler).deleteGroup},
	{http.MethodGet, "/v1/keys", (*Handler).listKeys},
	{http.MethodPost, "/v1/keys", (*Handler).createKey},
	{http.MethodPatch, "/v1/keys/{key}", (*Handler).changeKey},
	{http.MethodDelete, "/v1/keys/{key}", (*Handler).deleteKey},
	{http.MethodPost, "/v1/keys/{key}/rotate", (*Handler).rotateKey},
	{http.MethodGet, "/v1/access", (*Handler).checkAccess},
	{http.MethodGet, "/v1/policies", (*Handler).listPolicies},
	{http.MethodGet, "/v1/policies/{policy}", (*Handler).getPolicy},
	{http.MethodPut, "/v1/policies/{policy}", (*Handler).putPolicy},
	{http.MethodDelete, "/v1/policies/{policy}", (*Handler).deletePolicy},
	{http.MethodGet, "/v1/identity", (*Handler).listProviders},
	{http.MethodPost, "/v1/identity", (*Handler).createProvider},
	{http.MethodDelete, "/v1/identity/{provider}", (*Handler).deleteProvider},
	{http.MethodDelete, "/v1/identity/{provider}/logins", (*Handler).revokeLogins},
	{http.MethodGet, loginPath, (*Handler).listLoginChoices},
	{http.MethodPost, loginPath, (*Handler).completeLogin},
	{http.MethodPost, loginBeginPath, (*Handler).beginLogin},
	{http.MethodGet, "/v1/remotes", (*Handler).listRemotes},
	{http.MethodPost, "/v1/remotes", (*Handler).createRemote},
	{http.MethodDelete, "/v1/remotes/{remote}", (*Handler).deleteRemote},
	{http.MethodGet, "/v1/remotes/{remote}/buckets", (*Handler).listRemoteBuckets},
	{http.MethodGet, "/v1/remotes/{remote}/buckets/{source}", (*Handler).getRemoteBucket},
	{http.MethodGet, "/v1/remotes/{remote}/buckets/{source}/versions", (*Handler).listRemoteVersions},
	{http.MethodGet, "/v1/remotes/{remote}/users", (*Handler).getRemoteUsers},
	{http.MethodGet, "/v1/remotes/{remote}/settings", (*Handler).getSiteSettings},
	{http.MethodPut, "/v1/remotes/{remote}/settings", (*Handler).startSiteSettings},
	{http.MethodDelete, "/v1/remotes/{remote}/settings", (*Handler).stopSiteSettings},
	{http.MethodGet, "/v1/site-settings", (*Handler).getSettingsInventory},
	{http.MethodPost, "/v1/site-settings", (*Handler).receiveSetting},
	{http.MethodGet, "/v1/devices", (*Handler).listDevices},
	{http.MethodPost, "/v1/devices", (*Handler).createDevice},
	{http.MethodGet, "/v1/devices/{device}", (*Handler).getDevice},
	{http.MethodPatch, "/v1/devices/{device}", (*Handler).changeDevice},
	{http.MethodDelete, "/v1/devices/{device}", (*Handler).deleteDevice},
	{http.MethodPost, "/v1/devices/{device}/snapshots/{snapshot}/rollback", (*Handler).rollbackDevice},
	{http.MethodPost, "/v1/devices/{device}/snapshots", (*Handler).createSnapshot},
	{http.MethodDelete, "/v1/devices/{device}/snapshots/{snapshot}", (*Handler).deleteSnapshot},
	{http.MethodGet, documentPath, nil},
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
