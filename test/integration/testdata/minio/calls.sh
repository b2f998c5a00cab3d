#!/usr/bin/env bash
# Runs the commands of $MC in an empty $HOME, and prints each name and outcome: calls.sh ADDRESS ACCESS_KEY SECRET_KEY BUCKET.
set -uo pipefail
export MC_HOST_s="http://$2:$3@$1"
team=s/$4/team locked=s/$4-locked/team settings=s/$4-settings
cd || exit

# call NAME FILTER ARGUMENTS: the outcome is what jq's FILTER makes of the list of mc's messages.
call() {
	local messages outcome=fails
	if messages=$("$MC" --json "${@:3}"); then
		outcome=$(jq -crs "if any(.status == \"error\") then \"fails\" else $2 end" <<<"$messages") || exit
	fi
	printf '%s\t%s\n' "$1" "$outcome"
}
ok='"ok"' keys='map(.key) | sort'

mkdir -p tree/sub
echo one >tree/a
echo two >'tree/sub/b c'
tar -cf tree.tar --transform 's,^tree,team/unpacked,' tree/a tree/sub
zip -qr tree.zip tree

call cp "$ok" cp --preserve --attr colour=red --tags keep=yes tree/a "$team/a"
call stat 'map([.size, .etag, .metadata["X-Amz-Meta-Colour"]])' stat "$team/a"
call mirror "$ok" mirror tree "$team/tree"
call 'mirror under retention' "$ok" mirror tree "$locked/tree"
call diff length diff "$team/tree" "$locked/tree"
call mv "$ok" mv "$team/tree/a" "$team/moved"
call pipe "$ok" pipe --quiet --part-size 5MiB "$team/tree.zip" <tree.zip
call 'cp of a tar file to unpack' "$ok" cp --attr Snowball-Auto-Extract=true tree.tar "$team/tree.tar"
call ls "$keys" ls --recursive "$team/"
call 'cp --zip' "$ok" cp --zip "$team/tree.zip/tree/a" unzipped
call 'find --tags' "$keys" find "$team/" --tags keep=yes
call 'rm --recursive' length rm --recursive --force "$locked/tree/"
call undo "$ok" undo "$locked/tree/a"
call 'ls --versions' 'map([.key, .isDeleteMarker]) | sort' ls --recursive --versions "$locked/"
call 'retention set' "$ok" retention set governance 3d "$locked/tree/a"
call 'legalhold set' "$ok" legalhold set "$locked/tree/a"
call 'anonymous set' "$ok" anonymous set public "$settings/open"
call 'version enable' "$ok" version enable "$settings"
call 'ilm rule add' "$ok" ilm rule add --expire-days 9 --tags a=b --noncurrent-expire-days 2 "$settings"
call 'ilm rule add --expire-delete-marker' "$ok" ilm rule add --expire-delete-marker "$settings"
call 'ilm rule ls' '.[0].config.Rules | map(.Expiration)' ilm rule ls "$settings"
call 'ilm rule add --noncurrent-expire-newer' "$ok" ilm rule add --noncurrent-expire-newer 3 "$settings"
call 'ilm rule add --expire-all-object-versions' "$ok" ilm rule add --expire-days 9 --expire-all-object-versions "$settings"
call 'mb --ignore-existing' "$ok" mb --ignore-existing "$settings"
call 'quota set' "$ok" quota set --size 1GiB "$settings"
call 'rb --force' "$ok" rb --force "s/$4"
