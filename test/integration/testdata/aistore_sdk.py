"""Calls of AIStore's Python SDK. The argument is the URL of a node that holds no data."""
import io
import sys
import tarfile

from aistore import Client
from aistore.sdk.archive_config import ArchiveConfig, ArchiveMode

client = Client(sys.argv[1])
source, copies = client.bucket("sdk-source").create(), client.bucket("sdk-copies").create()

shard = io.BytesIO()
with tarfile.open(fileobj=shard, mode="w") as tar:
    for name in "1.jpg", "1.cls", "2.jpg":
        tar.addfile(tarfile.TarInfo(name))
content = shard.getvalue()
upload = source.object("a b.tar").multipart_upload().create()
upload.add_part(2).put_content(content[1000:])
upload.add_part(1).put_content(content[:1000])
upload.complete()

source.object("a b.tar").copy(copies.object("single.tar"))
assert client.job(source.copy(copies, prepend="all/")).wait().success
assert [o.name for o in copies.list_all_objects()] == ["all/a b.tar", "single.tar"]

sample = copies.object("single.tar").get_reader(archive_config=ArchiveConfig(regex="1", mode=ArchiveMode.WDSKEY)).read_all()
assert tarfile.open(fileobj=io.BytesIO(sample)).getnames() == ["1.jpg", "1.cls"]

reply = client.cluster().client.request("get", "objects/sdk-copies/all/a%20b.tar", params={"provider": "ais"})
assert reply.content == content
assert [r.status_code for r in reply.history] == [307], reply.history
