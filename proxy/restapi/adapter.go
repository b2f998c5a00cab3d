package restapi

import (
	"context"
	"encoding/json"
	"io"
	"time"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
)

// Client is [client.Client] with the types of this package. It is safe for concurrent use. Errors are *ais.Error with
// the kind that the server reported; an unreachable server is kind Unavailable.
//
// New programs should import package client, which is portable and depends on no other module.
type Client struct{ *portable }

// portable supplies the methods that need no conversion.
type portable = client.Client

// The options have the fields of their namesakes in package client.
type (
	ClientOptions client.Options
	ListQuery     client.ListQuery
	PutOptions    client.PutOptions
	GetOptions    client.GetOptions
	XactionQuery  client.XactionQuery
)

// NewClient is [client.New].
func NewClient(o ClientOptions) (*Client, error) {
	c, err := client.New(client.Options(o))
	if err != nil {
		return nil, err
	}
	return &Client{c}, nil
}

// Map returns the cluster map of a node; node "" is the endpoint.
func (c *Client) Map(ctx context.Context, node string) (*cmap.Map, error) {
	out := new(cmap.Map)
	return out, c.DecodeMap(ctx, node, out)
}

// Get is [client.Client.Get].
func (c *Client) Get(ctx context.Context, bucket, name string, o *GetOptions) (*Object, io.ReadCloser, error) {
	object, body, err := c.portable.Get(ctx, bucket, name, (*client.GetOptions)(o))
	return convert[*Object](object), body, err
}

// WatchXaction is [client.Client.WatchXaction].
func (c *Client) WatchXaction(ctx context.Context, id string, each func(*Xaction)) (*Xaction, error) {
	var last *Xaction
	end, err := c.portable.WatchXaction(ctx, id, func(x *client.Xaction) {
		last = convert[*Xaction](x)
		each(last)
	})
	if end == nil {
		return nil, err
	}
	return last, err
}

// Buckets is [client.Client.Buckets].
func (c *Client) Buckets(ctx context.Context) ([]Bucket, error) {
	return result[[]Bucket](c.portable.Buckets(ctx))
}

// Bucket is [client.Client.Bucket].
func (c *Client) Bucket(ctx context.Context, name string) (*Bucket, error) {
	return result[*Bucket](c.portable.Bucket(ctx, name))
}

// CreateBucket is [client.Client.CreateBucket].
func (c *Client) CreateBucket(ctx context.Context, create BucketCreate) (*Bucket, error) {
	return result[*Bucket](c.portable.CreateBucket(ctx, convert[client.BucketCreate](create)))
}

// ChangeBucket is [client.Client.ChangeBucket].
func (c *Client) ChangeBucket(ctx context.Context, name string, change BucketChange) (*Bucket, error) {
	return result[*Bucket](c.portable.ChangeBucket(ctx, name, convert[client.BucketChange](change)))
}

// List is [client.Client.List].
func (c *Client) List(ctx context.Context, bucket string, q ListQuery) (*ObjectPage, error) {
	return result[*ObjectPage](c.portable.List(ctx, bucket, convert[client.ListQuery](q)))
}

// Put is [client.Client.Put].
func (c *Client) Put(ctx context.Context, bucket, name string, body io.Reader, size int64, o *PutOptions) (*Object, error) {
	return result[*Object](c.portable.Put(ctx, bucket, name, body, size, convert[*client.PutOptions](o)))
}

// Stat is [client.Client.Stat].
func (c *Client) Stat(ctx context.Context, bucket, name, version string) (*Object, error) {
	return result[*Object](c.portable.Stat(ctx, bucket, name, version))
}

// Token is [client.Client.Token].
func (c *Client) Token(ctx context.Context, life time.Duration) (*Token, error) {
	return result[*Token](c.portable.Token(ctx, life))
}

// Cluster is [client.Client.Cluster].
func (c *Client) Cluster(ctx context.Context) (*Cluster, error) {
	return result[*Cluster](c.portable.Cluster(ctx))
}

// ChangeNode is [client.Client.ChangeNode].
func (c *Client) ChangeNode(ctx context.Context, node string, verb NodeVerb) (*Changed, error) {
	return result[*Changed](c.portable.ChangeNode(ctx, node, convert[client.NodeVerb](verb)))
}

// ForceNew is [client.Client.ForceNew].
func (c *Client) ForceNew(ctx context.Context, confirm string) (*Changed, error) {
	return result[*Changed](c.portable.ForceNew(ctx, confirm))
}

// NewKey is [client.Client.NewKey].
func (c *Client) NewKey(ctx context.Context) (*Changed, error) {
	return result[*Changed](c.portable.NewKey(ctx))
}

// Mountpaths is [client.Client.Mountpaths].
func (c *Client) Mountpaths(ctx context.Context, node string) ([]Mountpath, error) {
	return result[[]Mountpath](c.portable.Mountpaths(ctx, node))
}

// ChangeMountpath is [client.Client.ChangeMountpath].
func (c *Client) ChangeMountpath(ctx context.Context, node string, verb MountpathVerb, change MountpathChange) ([]Mountpath, error) {
	return result[[]Mountpath](c.portable.ChangeMountpath(ctx, node, convert[client.MountpathVerb](verb), convert[client.MountpathChange](change)))
}

// ForgetMountpath is [client.Client.ForgetMountpath].
func (c *Client) ForgetMountpath(ctx context.Context, node, mountpath string, force bool) (*Changed, error) {
	return result[*Changed](c.portable.ForgetMountpath(ctx, node, mountpath, force))
}

// Config is [client.Client.Config].
func (c *Client) Config(ctx context.Context) ([]Setting, error) {
	return result[[]Setting](c.portable.Config(ctx))
}

// ChangeConfig is [client.Client.ChangeConfig].
func (c *Client) ChangeConfig(ctx context.Context, change SettingsChange) ([]Setting, error) {
	return result[[]Setting](c.portable.ChangeConfig(ctx, convert[client.SettingsChange](change)))
}

// NodeConfig is [client.Client.NodeConfig].
func (c *Client) NodeConfig(ctx context.Context, node string) ([]Setting, error) {
	return result[[]Setting](c.portable.NodeConfig(ctx, node))
}

// ChangeNodeConfig is [client.Client.ChangeNodeConfig].
func (c *Client) ChangeNodeConfig(ctx context.Context, node string, change SettingsChange) ([]Setting, error) {
	return result[[]Setting](c.portable.ChangeNodeConfig(ctx, node, convert[client.SettingsChange](change)))
}

// ForceDecommission is [client.Client.ForceDecommission].
func (c *Client) ForceDecommission(ctx context.Context, node string) (*Changed, error) {
	return result[*Changed](c.portable.ForceDecommission(ctx, node))
}

// ForceMaintenance is [client.Client.ForceMaintenance].
func (c *Client) ForceMaintenance(ctx context.Context, node string) (*Changed, error) {
	return result[*Changed](c.portable.ForceMaintenance(ctx, node))
}

// Register is [client.Client.Register].
func (c *Client) Register(ctx context.Context, q XactionQuery) (*Xactions, error) {
	return result[*Xactions](c.portable.Register(ctx, convert[client.XactionQuery](q)))
}

// Xactions is [client.Client.Xactions].
func (c *Client) Xactions(ctx context.Context, kind string) ([]Xaction, error) {
	return result[[]Xaction](c.portable.Xactions(ctx, kind))
}

// Xaction is [client.Client.Xaction].
func (c *Client) Xaction(ctx context.Context, id string) (*Xaction, error) {
	return result[*Xaction](c.portable.Xaction(ctx, id))
}

// StartXaction is [client.Client.StartXaction].
func (c *Client) StartXaction(ctx context.Context, s XactionStart) (*Xaction, error) {
	return result[*Xaction](c.portable.StartXaction(ctx, convert[client.XactionStart](s)))
}

// XactionKinds is [client.Client.XactionKinds].
func (c *Client) XactionKinds(ctx context.Context) ([]XactionKind, error) {
	return result[[]XactionKind](c.portable.XactionKinds(ctx))
}

// StartResilver is [client.Client.StartResilver].
func (c *Client) StartResilver(ctx context.Context, node string) (*Xaction, error) {
	return result[*Xaction](c.portable.StartResilver(ctx, node))
}

// PlanXaction is [client.Client.PlanXaction].
func (c *Client) PlanXaction(ctx context.Context, kind string) (*MovePlan, error) {
	return result[*MovePlan](c.portable.PlanXaction(ctx, kind))
}

// StopXaction is [client.Client.StopXaction].
func (c *Client) StopXaction(ctx context.Context, id string) (*Xaction, error) {
	return result[*Xaction](c.portable.StopXaction(ctx, id))
}

// Audit is [client.Client.Audit].
func (c *Client) Audit(ctx context.Context, deep bool) (*Audit, error) {
	return result[*Audit](c.portable.Audit(ctx, deep))
}

// DecommissionPlan is [client.Client.DecommissionPlan].
func (c *Client) DecommissionPlan(ctx context.Context, node string) (*MovePlan, error) {
	return result[*MovePlan](c.portable.DecommissionPlan(ctx, node))
}

// Losses is [client.Client.Losses].
func (c *Client) Losses(ctx context.Context, node string) (*Losses, error) {
	return result[*Losses](c.portable.Losses(ctx, node))
}

// ForceForget is [client.Client.ForceForget].
func (c *Client) ForceForget(ctx context.Context, node string) (*Changed, error) {
	return result[*Changed](c.portable.ForceForget(ctx, node))
}

// Users is [client.Client.Users].
func (c *Client) Users(ctx context.Context) ([]User, error) {
	return result[[]User](c.portable.Users(ctx))
}

// User is [client.Client.User].
func (c *Client) User(ctx context.Context, name string) (*User, error) {
	return result[*User](c.portable.User(ctx, name))
}

// CreateUser is [client.Client.CreateUser].
func (c *Client) CreateUser(ctx context.Context, create UserCreate) (*UserCreated, error) {
	return result[*UserCreated](c.portable.CreateUser(ctx, convert[client.UserCreate](create)))
}

// ChangeUser is [client.Client.ChangeUser].
func (c *Client) ChangeUser(ctx context.Context, name string, change UserChange) (*User, error) {
	return result[*User](c.portable.ChangeUser(ctx, name, convert[client.UserChange](change)))
}

// Groups is [client.Client.Groups].
func (c *Client) Groups(ctx context.Context) ([]Group, error) {
	return result[[]Group](c.portable.Groups(ctx))
}

// PutGroup is [client.Client.PutGroup].
func (c *Client) PutGroup(ctx context.Context, name string, policies []string) (*Group, error) {
	return result[*Group](c.portable.PutGroup(ctx, name, policies))
}

// AccessKeys is [client.Client.AccessKeys].
func (c *Client) AccessKeys(ctx context.Context, user string) ([]AccessKey, error) {
	return result[[]AccessKey](c.portable.AccessKeys(ctx, user))
}

// CreateAccessKey is [client.Client.CreateAccessKey].
func (c *Client) CreateAccessKey(ctx context.Context, create AccessKeyCreate) (*AccessKey, error) {
	return result[*AccessKey](c.portable.CreateAccessKey(ctx, convert[client.AccessKeyCreate](create)))
}

// SwitchAccessKey is [client.Client.SwitchAccessKey].
func (c *Client) SwitchAccessKey(ctx context.Context, name string, disabled bool) (*AccessKey, error) {
	return result[*AccessKey](c.portable.SwitchAccessKey(ctx, name, disabled))
}

// Policies is [client.Client.Policies].
func (c *Client) Policies(ctx context.Context) ([]PolicyDocument, error) {
	return result[[]PolicyDocument](c.portable.Policies(ctx))
}

// Policy is [client.Client.Policy].
func (c *Client) Policy(ctx context.Context, name string) (*PolicyDocument, error) {
	return result[*PolicyDocument](c.portable.Policy(ctx, name))
}

// PutPolicy is [client.Client.PutPolicy].
func (c *Client) PutPolicy(ctx context.Context, name string, document json.RawMessage) (*PolicyDocument, error) {
	return result[*PolicyDocument](c.portable.PutPolicy(ctx, name, document))
}

// Performance is [client.Client.Performance].
func (c *Client) Performance(ctx context.Context) (*Performance, error) {
	return result[*Performance](c.portable.Performance(ctx))
}

// Log is [client.Client.Log].
func (c *Client) Log(ctx context.Context, node string, q LogQuery) (*LogPage, error) {
	return result[*LogPage](c.portable.Log(ctx, node, client.LogQuery(q)))
}
