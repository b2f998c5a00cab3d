package cli

import (
	"crypto/tls"
	"encoding/json"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/cli/bench"
)

func newBench(s Surroundings, g *globals) *cobra.Command {
	p := bench.Default()
	var pids string
	c := &cobra.Command{
		Use:   "bench",
		Short: "Measure an S3 endpoint: throughput, latency, server CPU per operation",
		Long: `Measure an S3 endpoint with --conns connections, each with one request in flight. This works with any S3
server, over HTTP or HTTPS. With --pids, the report includes the server's CPU time per operation.
The bucket is created if it does not exist, and the objects are left in it.`,
		Example: `  ais bench --op put --size 4KiB --pids $(pidof ais)
  ais bench --op get --size 1MiB --prepare --keys 500
  ais bench --op mixed --mix get=90,put=10 --duration 1m --verify
  ais bench suite --pids $(pidof ais)`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := completePlan(&p, g, pids); err != nil {
				return err
			}
			r, err := bench.Run(c.Context(), p)
			if err != nil {
				return err
			}
			if g.json {
				return json.NewEncoder(s.Stdout).Encode(r)
			}
			return r.Print(s.Stdout)
		},
	}
	commonBenchFlags(c.Flags(), &p, &pids)
	f := c.Flags()
	op := string(p.Op)
	f.StringVar(&op, "op", op, "put, get, head, delete, list, copy, range (a get of 1 MiB) or mixed")
	f.StringVar(&p.Mix, "mix", p.Mix, "for --op mixed, the weights of put, get, head and delete")
	f.Var(bytesFlag{&p.Size}, "size", "size of an object")
	f.Int64Var(&p.Keys, "keys", p.Keys, "number of keys; put wraps around, delete stops after the last")
	f.IntVar(&p.Conns, "conns", p.Conns, "connections, each with one operation in flight")
	f.IntVar(&p.Page, "page", p.Page, "for --op list, keys per page")
	f.BoolVar(&p.Prepare, "prepare", false, "write every key once before measuring")
	f.BoolVar(&p.Verify, "verify", false, "for --op get, compare every byte with what put writes")
	c.PreRun = func(*cobra.Command, []string) { p.Op = bench.Operation(op) }
	c.AddCommand(newBenchSuite(s, g), newBenchCluster(s, g), newBenchCompare(s, g))
	return c
}

func newBenchSuite(s Surroundings, g *globals) *cobra.Command {
	suite := bench.Suite{Base: bench.Default(), AfterSize: 4 << 10}
	var pids string
	c := &cobra.Command{
		Use:   "suite",
		Short: "Measure put and get at four sizes, delete and list, and print a Markdown table",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := completePlan(&suite.Base, g, pids); err != nil {
				return err
			}
			out := s.Stdout
			if g.json {
				out = s.Stderr
			}
			reports, err := suite.Run(c.Context(), out, s.Stderr)
			if err == nil && g.json {
				return json.NewEncoder(s.Stdout).Encode(reports)
			}
			return err
		},
	}
	commonBenchFlags(c.Flags(), &suite.Base, &pids)
	c.Flags().Int64Var(&suite.After, "after", 0, "store this many objects before measuring")
	c.Flags().Var(bytesFlag{&suite.AfterSize}, "after-size", "size of each object stored by --after")
	c.Flags().StringVar(&suite.Only, "only", "", "run only the rows whose title contains this text, such as GET or 4 KiB")
	c.Flags().BoolVar(&suite.Keep, "keep", false, "leave the objects in the bucket")
	return c
}

func commonBenchFlags(f *pflag.FlagSet, p *bench.Plan, pids *string) {
	f.StringVar(&p.Bucket, "bucket", p.Bucket, "bucket to use, created if it does not exist")
	f.StringVar(&p.Prefix, "prefix", p.Prefix, "prefix of every key")
	f.StringVar(&p.Region, "region", p.Region, "region to sign for")
	f.DurationVar(&p.Duration, "duration", p.Duration, "how long to measure")
	f.DurationVar(&p.Warmup, "warmup", p.Warmup, "how long to run before measuring")
	f.StringVar(pids, "pids", "", "comma-separated IDs of local server processes, to report their CPU time and memory")
}

// completePlan adds what comes from the global flags and the environment.
func completePlan(p *bench.Plan, g *globals, pids string) error {
	if err := g.resolve(); err != nil {
		return err
	}
	if g.sessionToken != "" || g.bearerToken != "" {
		return usagef("the benchmark needs an access key, not temporary credentials or a token")
	}
	bucket, err := parseBucket(p.Bucket)
	if err != nil {
		return err
	}
	p.Bucket = bucket
	p.Endpoint, p.AccessKey, p.SecretKey = g.endpoint, g.accessKey, g.secretKey
	if strings.HasPrefix(p.Endpoint, "https://") {
		trust, err := g.trusted()
		if err != nil {
			return usageError{err}
		}
		p.TLS = &tls.Config{RootCAs: trust}
	}
	if pids != "" && runtime.GOOS != "linux" {
		return usagef("--pids needs Linux: it reads the server's processes from /proc")
	}
	for f := range strings.FieldsFuncSeq(pids, func(r rune) bool { return r == ',' || r == ' ' }) {
		pid, err := strconv.Atoi(f)
		if err != nil {
			return usagef("--pids %q: want process IDs separated by commas", pids)
		}
		p.PIDs = append(p.PIDs, pid)
	}
	if err := p.Validate(); err != nil {
		return usageError{err}
	}
	return nil
}
