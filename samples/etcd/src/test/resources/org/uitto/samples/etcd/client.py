"""Runs python-etcd3 operations against the server on the given port and prints one line per result."""

import sys
import threading

import etcd3

client = etcd3.client(host="127.0.0.1", port=int(sys.argv[1]))


def text(found):
    value, metadata = found
    return None if value is None else f"{metadata.key.decode()}={value.decode()} version {metadata.version}"


print("missing:", text(client.get("missing")))
client.put("fruit/a", "apple")
client.put("fruit/b", "banana")
client.put("fruit/a", "apricot")
print("get:", text(client.get("fruit/a")))
print("prefix:", [text(each) for each in client.get_prefix("fruit/", sort_order="descend")])
print("replace:", client.replace("fruit/a", "apple", "avocado"), client.replace("fruit/a", "apricot", "avocado"))

functions = client.transactions
succeeded, responses = client.transaction(
    compare=[functions.value("fruit/a") == "avocado", functions.version("fruit/c") == 0],
    success=[functions.put("fruit/c", "cherry"), functions.get("fruit/b")],
    failure=[functions.delete("fruit/a")],
)
print("transaction:", succeeded, [text(each) for each in responses[1]])

events, stop = client.watch_prefix("fruit/")
client.delete("fruit/b")
client.put("fruit/d", "date")
for kind in ("DeleteEvent", "PutEvent"):
    event = next(events)
    print("watch:", type(event).__name__ == kind, event.key.decode(), event.value.decode())
stop()

lease = client.lease(60)
client.put("leased", "1", lease=lease)
print("lease:", lease.granted_ttl, lease.keys, next(iter(lease.refresh())).TTL)
lease.revoke()
print("revoked:", text(client.get("leased")))

order = []
with client.lock("door", ttl=60) as held:
    second = client.lock("door", ttl=60)
    print("locked:", held.is_acquired(), second.acquire(timeout=0))
    waiting = threading.Thread(target=lambda: (second.acquire(), order.append("second")))
    waiting.start()
    order.append("first")
waiting.join()
print("unlocked:", order, second.release())

print("deleted:", client.delete_prefix("fruit/").deleted)
print("members:", [member.name for member in client.members])
