package client_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// Create a bucket, store an object and read it back. `ais dev` writes the three variables to its env file.
func Example() {
	ctx := context.Background()
	c, err := client.New(client.Options{
		Endpoint:  os.Getenv("AIS_ENDPOINT"),
		AccessKey: os.Getenv("AIS_ACCESS_KEY"),
		Secret:    os.Getenv("AIS_SECRET_KEY"),
	})
	check(err)
	defer c.Close()

	_, err = c.CreateBucket(ctx, client.BucketCreate{Name: "greetings"})
	check(err)
	text := strings.NewReader("hello, world")
	_, err = c.Put(ctx, "greetings", "en.txt", text, text.Size(), &client.PutOptions{
		Headers:  map[string]string{"Content-Type": "text/plain"},
		Metadata: map[string]string{"language": "en"},
	})
	check(err)

	object, body, err := c.Get(ctx, "greetings", "en.txt", nil)
	check(err)
	content, err := io.ReadAll(body)
	check(err)
	check(body.Close())
	show(string(content), object.Headers["Content-Type"], object.Metadata["language"])
	// Output: hello, world text/plain en
}

// List a prefix page by page.
func ExampleClient_List() {
	ctx, c := context.Background(), connect()
	defer c.Close()
	for _, key := range []string{"logs/a", "logs/b", "logs/c", "other"} {
		_, err := c.Put(ctx, "examples", key, nil, 0, nil)
		check(err)
	}

	query := client.ListQuery{Prefix: "logs/", Limit: 2}
	for {
		page, err := c.List(ctx, "examples", query)
		check(err)
		for _, object := range page.Objects {
			show(object.Name)
		}
		if query.After = page.Next; query.After == "" {
			break
		}
	}
	// Output:
	// logs/a
	// logs/b
	// logs/c
}

// Read a range of bytes.
func ExampleClient_Get() {
	ctx, c := context.Background(), connect()
	defer c.Close()
	_, err := c.Put(ctx, "examples", "digits", strings.NewReader("0123456789"), 10, nil)
	check(err)

	object, body, err := c.Get(ctx, "examples", "digits", &client.GetOptions{Offset: 2, Size: 3})
	check(err)
	part, err := io.ReadAll(body)
	check(err)
	check(body.Close())
	show(string(part), "of", object.Size, "bytes")
	// Output: 234 of 10 bytes
}

// Create an object only if it does not exist, and tell errors apart by their kind.
func ExampleClient_Put() {
	ctx, c := context.Background(), connect()
	defer c.Close()

	for _, owner := range []string{"alice", "bob"} {
		_, err := c.Put(ctx, "examples", "lock", strings.NewReader(owner), int64(len(owner)), &client.PutOptions{IfNoneMatch: "*"})
		if ais.IsKind(err, ais.Precondition) {
			show(owner, "is too late")
			continue
		}
		check(err)
		show(owner, "holds the lock")
	}
	// Output:
	// alice holds the lock
	// bob is too late
}

// Start a job and wait for its end.
func ExampleClient_WatchXaction() {
	ctx, c := context.Background(), connect()
	defer c.Close()

	job, err := c.StartXaction(ctx, client.XactionStart{Kind: "delete-prefix", Bucket: "examples", Parameters: map[string]string{"prefix": "tmp/"}})
	check(err)
	var result *client.Xaction
	for result == nil { // the event stream can end before the job does
		result, err = c.WatchXaction(ctx, job.ID, func(*client.Xaction) {})
		check(err)
	}
	show(result.Kind, result.State)
	// Output: delete-prefix completed
}

func connect() *client.Client {
	c, err := client.New(client.Options{Endpoint: os.Getenv("AIS_ENDPOINT"), AccessKey: os.Getenv("AIS_ACCESS_KEY"), Secret: os.Getenv("AIS_SECRET_KEY")})
	check(err)
	return c
}

func show(values ...any) {
	_, err := fmt.Fprintln(os.Stdout, values...)
	check(err)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
