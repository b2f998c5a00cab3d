package minioargs

import (
	"slices"
	"strings"
)

// Flag is a flag of MinIO's server.
type Flag struct {
	Name, Short string
	Switch      bool   // it takes no value
	Usage       string // "" for a flag that has no effect here
}

// Flags returns all flags but --json, which every ais command has.
func Flags() []Flag {
	flags := []Flag{
		{Name: "address", Usage: "`HOST:PORT` for S3, REST and the console; also MINIO_ADDRESS (default :9000)"},
		{Name: "console-address", Usage: "further `HOST:PORT`, which opens the console; also MINIO_CONSOLE_ADDRESS"},
		{Name: "certs-dir", Short: "S", Usage: "`DIR` whose public.crt and private.key turn on HTTPS (default ~/.minio/certs)"},
		{Name: "config-dir", Short: "C", Usage: "older way to say --certs-dir `DIR`/certs"},
		{Name: "quiet", Switch: true, Usage: "print no greeting, and log only warnings and errors"},
		{Name: "anonymous", Switch: true, Usage: "hide the buckets, keys, users and clients in the fields of the log"},
		{Name: "compat", Switch: true},
		{Name: "no-compat", Switch: true},
	}
	for name := range strings.FieldsSeq(`config ftp sftp listeners interface idle-timeout read-header-timeout shutdown-timeout
		conn-read-deadline conn-write-deadline conn-user-timeout dns-cache-ttl max-idle-conns-per-host memlimit
		send-buf-size recv-buf-size log-dir log-size log-prefix crossdomain-xml`) {
		flags = append(flags, Flag{Name: name})
	}
	return flags
}

// Normalize returns a command line of MinIO's server with the word server first, and with two dashes before each long
// flag. MinIO takes flags before that word too, and its image takes a leading minio. Other command lines are unchanged.
func Normalize(args []string) []string {
	rest := args
	if len(rest) > 0 && rest[0] == "minio" {
		rest = rest[1:]
	}
	normal := []string{"server"}
	found := false
	for i := 0; i < len(rest); i++ {
		flag, known := lookUp(rest[i])
		switch {
		case known:
			normal = append(normal, respell(rest[i], flag))
			if !flag.Switch && !strings.Contains(rest[i], "=") && i+1 < len(rest) {
				i++
				normal = append(normal, rest[i])
			}
		case found:
			normal = append(normal, rest[i])
		case rest[i] == "server":
			found = true
		default:
			return args
		}
	}
	if !found {
		return args
	}
	return normal
}

func lookUp(arg string) (Flag, bool) {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	flags := append(Flags(), Flag{Name: "json", Switch: true})
	i := slices.IndexFunc(flags, func(f Flag) bool { return name == f.Name || name != "" && name == f.Short })
	if i < 0 || !strings.HasPrefix(arg, "-") {
		return Flag{}, false
	}
	return flags[i], true
}

func respell(arg string, f Flag) string {
	if _, value, ok := strings.Cut(arg, "="); ok {
		return "--" + f.Name + "=" + value
	}
	return "--" + f.Name
}
