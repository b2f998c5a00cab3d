package compare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/cmap/control"
)

// Node i of every system uses the ten ports from 10·i on.

func (c *cluster) startAIS(ctx context.Context) error {
	c.env = append(c.env, "AIS_ROOT_ACCESS_KEY="+c.access, "AIS_ROOT_SECRET_KEY="+c.secret,
		"AIS_ACCESS_KEY="+c.access, "AIS_SECRET_KEY="+c.secret, "AIS_ENDPOINT="+c.url(0))
	err := c.serve(ctx, "dev", "--dir", "cluster", "--nodes", strconv.Itoa(c.nodes), "--mountpaths", strconv.Itoa(c.disksOfNode()),
		"--port", strconv.Itoa(c.port), "--tls="+strconv.FormatBool(c.usesTLS()))
	if err != nil {
		return err
	}
	var described struct{ Nodes []struct{ PID int } }
	err = c.retry(ctx, func(context.Context) error {
		text, err := os.ReadFile(filepath.Join(c.dir, "cluster", "cluster.json"))
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &described)
	})
	if err == nil && c.usesTLS() {
		err = c.trust(filepath.Join(c.dir, "cluster", "tls.crt"))
	}
	if err != nil {
		return err
	}
	c.pids = nil
	for _, n := range described.Nodes {
		c.pids = append(c.pids, n.PID)
	}
	if c.hasDefaultPolicy() {
		return c.awaitDefaultCode(ctx)
	}
	if _, err := c.callWhenUp(ctx, "config", "cluster", fmt.Sprint("bucket.policy=copies=", c.copies())); err != nil {
		return err
	}
	if c.isPlain() {
		if _, err := c.callWhenUp(ctx, "config", "cluster", "cluster.encrypt_data=false"); err != nil {
			return err
		}
	}
	if _, err := c.callWhenUp(ctx, "wait", "rebalance"); err != nil || !c.isCoded() {
		return err
	}
	_, err = c.call(ctx, "bucket", "create", bucket, "--policy", "ec=2+1")
	return err
}

// awaitDefaultCode creates the bucket, and returns when the cluster has chosen a code for it. Until then it refuses the ec job.
//
// The policy auto counts the directories of one node as one disk, and would keep copies. There the bucket names the
// code that auto chooses for as many real disks.
func (c *cluster) awaitDefaultCode(ctx context.Context) error {
	create := "bucket create " + bucket
	if c.nodes == 1 {
		create += fmt.Sprintf(" --policy ec=%d+%d", c.disks-control.AutoParity, control.AutoParity)
	}
	for _, step := range []string{"wait rebalance", create, "start ec " + bucket} {
		if _, err := c.callWhenUp(ctx, strings.Fields(step)...); err != nil {
			return err
		}
	}
	return nil
}

// startMinIO runs one process with all drives, or a cluster.
func (c *cluster) startMinIO(ctx context.Context) error {
	c.env = append(c.env, "MINIO_ROOT_USER="+c.access, "MINIO_ROOT_PASSWORD="+c.secret,
		"MINIO_UPDATE=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off",
		"MINIO_CI_CD=1") // accepts drives on the root filesystem
	if c.survivesTwo() {
		c.env = append(c.env, "MINIO_STORAGE_CLASS_STANDARD=EC:2")
	}
	if c.usesTLS() {
		certificate, key, err := c.certify(c.dir, c.host)
		if err == nil {
			err = errors.Join(c.trust(certificate), os.Link(certificate, filepath.Join(c.dir, "public.crt")), os.Link(key, filepath.Join(c.dir, "private.key")))
		}
		if err != nil {
			return err
		}
	}
	if c.isMinIOCluster() {
		return c.startMinIOCluster(ctx)
	}
	args := []string{"server", "--certs-dir", c.dir, "--address", c.address(0)}
	for i := range c.nodes * c.disksOfNode() {
		args = append(args, filepath.Join(c.dir, fmt.Sprint("drive", i)))
	}
	return c.serve(ctx, args...)
}

// startMinIOCluster runs one process for each node. With a certificate they also use TLS among themselves.
func (c *cluster) startMinIOCluster(ctx context.Context) error {
	var drives []string
	for i := range c.nodes {
		drives = append(drives, c.url(10*i)+filepath.Join(c.dir, fmt.Sprint("drive", i)))
	}
	for i := range c.nodes {
		if err := c.serve(ctx, append([]string{"server", "--certs-dir", c.dir, "--address", c.address(10 * i)}, drives...)...); err != nil {
			return err
		}
	}
	// It takes writes as soon as it has a quorum, and would then write fewer shards.
	return c.retry(ctx, func(ctx context.Context) error {
		prefix := randomHex(8)
		probe := c.plan(row{prefix: prefix + "/", op: bench.Put, size: 1, keys: 1, conns: 1})
		err := c.store(ctx, probe)
		for i := 0; i < c.nodes && err == nil; i++ {
			_, err = os.Stat(filepath.Join(c.dir, fmt.Sprint("drive", i), bucket, prefix))
		}
		return err
	})
}

// startSeaweedFS runs the master, the filer, the S3 gateway and a volume server in one process, and a volume server
// for each further node.
func (c *cluster) startSeaweedFS(ctx context.Context) error {
	c.env = append(c.env, "AWS_ACCESS_KEY_ID="+c.access, "AWS_SECRET_ACCESS_KEY="+c.secret)
	ports := func(prefix string, offset int) string {
		return fmt.Sprintf(" -%sport=%d -%[1]sport.grpc=%[3]d", prefix, c.port+offset, c.port+offset+1)
	}
	for i := range c.nodes {
		dir := fmt.Sprint("volumes", i)
		if err := os.Mkdir(filepath.Join(c.dir, dir), 0o700); err != nil {
			return err
		}
		line := fmt.Sprintf("volume -max=40 -mserver=%s.%d", c.address(2), c.port+3) + ports("", 10*i)
		if i == 0 {
			line = "server -filer -s3 -volume.max=40 -master.volumeSizeLimitMB=1024 -master.telemetry=false -s3.port.iceberg=0" +
				" -filer.localSocket=filer.sock -s3.localSocket=s3.sock" +
				fmt.Sprintf(" -master.defaultReplication=00%d", min(c.nodes, 2)-1) +
				ports("s3.", 0) + ports("master.", 2) + ports("filer.", 4) + ports("volume.", 6)
		}
		if err := c.serve(ctx, strings.Fields(line+" -ip=127.0.0.1 -ip.bind=127.0.0.1 -dir="+dir)...); err != nil {
			return err
		}
	}
	return nil
}

const garageConfig = `metadata_dir = "meta%[1]d"
data_dir = "data%[1]d"
db_engine = "lmdb"
metadata_fsync = true
data_fsync = true
compression_level = %[6]s
replication_factor = %[2]d
rpc_secret = %[3]q
rpc_bind_addr = %[4]q
rpc_public_addr = %[4]q

[s3_api]
api_bind_addr = %[5]q
s3_region = "us-east-1"
`

// startGarage runs one process for each node, each in a zone of its own.
func (c *cluster) startGarage(ctx context.Context) error {
	c.env = append(c.env, "RUST_LOG=warn")
	on := func(node int, line string) []string {
		return strings.Fields(fmt.Sprintf("-c garage%d.toml %s", node, line))
	}
	level := `"none"`
	if c.compresses {
		level = "1" // its default
	}
	var steps []string
	for i := range c.nodes {
		config := fmt.Appendf(nil, garageConfig, i, min(c.nodes, 2), c.secret, c.address(10*i+1), c.address(10*i), level)
		if err := os.WriteFile(filepath.Join(c.dir, fmt.Sprintf("garage%d.toml", i)), config, 0o600); err != nil {
			return err
		}
		if err := c.serve(ctx, on(i, "server")...); err != nil {
			return err
		}
		node, err := c.callWhenUp(ctx, on(i, "node id --quiet")...)
		if err != nil {
			return err
		}
		if i > 0 {
			steps = append(steps, "node connect "+node)
		}
		id, _, _ := strings.Cut(node, "@")
		steps = append(steps, fmt.Sprintf("layout assign --zone zone%d --capacity 50G %s", i, id))
	}
	steps = append(steps, "layout apply --version 1", "key import --yes "+c.access+" "+c.secret, "bucket create "+bucket,
		"bucket allow --read --write --owner --key "+c.access+" "+bucket)
	for _, step := range steps {
		if _, err := c.callWhenUp(ctx, on(0, step)...); err != nil {
			return err
		}
	}
	return nil
}
