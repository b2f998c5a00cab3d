package restapi

import (
	"encoding/json"
	"io"
	"net/url"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
)

// serveMembers answers a request with the parameter member or members. It reports false if that is members=false.
func serveMembers(members member.Reader, r *objectRequest, args url.Values) (served bool, err error) {
	list, err := readBool(args, "members")
	shard := gate.Resource{Bucket: r.bucket, Key: r.name, Version: r.version, Latest: r.latest}
	switch one := args.Has("member"); {
	case err != nil:
		return true, err
	case args.Has("members") && args.Get("members") == "":
		return true, ais.Errorf(ais.Invalid, "members: want true or false")
	case one && list:
		return true, ais.Errorf(ais.Invalid, "member reads one file and members=true lists them all: use only one")
	case one:
		return true, sendMember(members, r, shard, args.Get("member"))
	case list:
		return true, listMembers(members, r, shard)
	}
	return false, nil
}

func sendMember(members member.Reader, r *objectRequest, shard gate.Resource, name string) error {
	file, err := members.Open(httpserver.Context(r.ctx), r.who.caller, shard, name)
	if err != nil {
		return err
	}
	piece, err := r.describe(file.Object())
	if err != nil {
		_ = file.Close() // the error that counts is err
		return err
	}
	if r.ctx.IsHead() {
		r.ctx.Response.Header.SetContentLength(int(piece.Size))
		return file.Close()
	}
	httpserver.SendObject(r.ctx, file, piece.Offset, piece.Size)
	return nil
}

// listMembers streams a MemberList, which can have a million entries.
func listMembers(members member.Reader, r *objectRequest, shard gate.Resource) error {
	table, err := members.List(httpserver.Context(r.ctx), r.who.caller, shard)
	if err != nil {
		return err
	}
	r.ctx.Response.Header.SetContentType(contentJSON)
	r.ctx.Response.SetBodyStream(pushedBody(func(w io.Writer) error {
		if _, err := io.WriteString(w, `{"members":[`); err != nil {
			return err
		}
		var line []byte
		for m := range table.All() {
			encoded, _ := json.Marshal(api.Member(m)) // a string and a number cannot fail
			if _, err := w.Write(append(line, encoded...)); err != nil {
				return err
			}
			line = append(line[:0], ',')
		}
		_, err := io.WriteString(w, "]}\n")
		return err
	}), -1)
	return nil
}
