// Applies changes to root keys. At most one key is active, and a key is removed only by force while
// a variable, auth method, volume or task needs it.
#include <algorithm>
#include <vector>

#include "engine/schema/job.pb.h"
#include "engine/schema/variable.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/sealed_volumes.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::state {
namespace {

using Change = schema::RootKeyChange;

void put_with_state(Context& context, schema::RootKey key, const char* state) {
    key.set_state(state);
    if (key.create_index() == 0) key.set_create_index(context.index());
    context.put<RootKeys>(std::move(key));
}

std::vector<RootKeys::Pointer> keys_in(const Tables& tables, std::string_view state) {
    return copied(tables.of<RootKeys>().all(),
                  [&](const auto& key) { return key.state() == state; });
}

void activate(Context& context, const schema::RootKey& key, bool full) {
    if (full) {
        for (const auto& other : keys_in(context.tables(), "inactive"))
            put_with_state(context, *other, "rekeying");
    }
    for (const auto& other : keys_in(context.tables(), "active"))
        put_with_state(context, *other, full ? "rekeying" : "inactive");
    put_with_state(context, key, "active");
}

Result<void> add(Context& context, const Change& change) {
    if (auto sound = check_id("a root key", change.add().id()); !sound) return sound;
    if (context.tables().of<RootKeys>().contains(RootKeys::key(change.add())))
        return fail(Errc::conflict, "the root key is there already");
    if (change.only_first() && !keys_in(context.tables(), "active").empty())
        return fail(Errc::conflict, "the keyring has an active key already");
    if (change.add().publish_time() != 0) {
        put_with_state(context, change.add(), "prepublished");
    } else {
        activate(context, change.add(), change.full());
    }
    return {};
}

// A scan of all variables is acceptable, because a key is retired only about once a month.
bool seals_a_variable(const Tables& tables, const schema::RootKey& key) {
    return std::ranges::any_of(tables.of<Variables>().all(), [&](const auto& variable) {
        return variable->key_id() == key.id();
    });
}

AuthMethods::Pointer method_sealed_by(const Tables& tables, const schema::RootKey& key) {
    for (const AuthMethods::Pointer& method : tables.of<AuthMethods>().all()) {
        if (has_secret_sealed_by(*method, key.id())) return method;
    }
    return nullptr;
}

bool is_given_an_identity(const schema::Task& task) {
    const auto is_given = [](const auto& identity) { return identity.env() || identity.file(); };
    return is_given(task.identity()) || std::ranges::any_of(task.identities(), is_given);
}

// Returns a live allocation whose identity the key may have signed. The state does not record the
// signing key, but a key never signs for allocations placed after it was retired.
AllocationPtr maybe_signed_for(const Tables& tables, const schema::RootKey& key) {
    if (key.state() == "prepublished") return nullptr;
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        if (row->client_terminal() || !row->job || row->body.create_index() > key.modify_index())
            continue;
        const schema::TaskGroup* const group = indexed_group(row->job, row->body.task_group());
        if (group != nullptr && std::ranges::any_of(group->tasks(), is_given_an_identity))
            return row;
    }
    return nullptr;
}

Result<void> remove(Context& context, const schema::RootKey& key, bool force) {
    if (key.state() == "active") {
        return fail(Errc::conflict, "active root key cannot be deleted - call rotate first");
    }
    if (!force && seals_a_variable(context.tables(), key)) {
        return fail(Errc::conflict,
                    "root key in use, cannot delete; rotate with -full and wait until it is "
                    "inactive, or lose its variables with -force");
    }
    if (const auto method = force ? nullptr : method_sealed_by(context.tables(), key)) {
        return fail(Errc::conflict,
                    "root key in use, cannot delete; it seals a secret of auth method " +
                        method->name() +
                        ": rotate with -full and wait until it is inactive, or lose the secret "
                        "with -force");
    }
    if (!force && seals_a_volume(context.tables(), key.id())) {
        return fail(Errc::conflict,
                    "root key in use, cannot delete; it seals the secrets of a CSI volume: rotate "
                    "with -full and wait until it is inactive, or lose them with -force");
    }
    if (const auto user = force ? nullptr : maybe_signed_for(context.tables(), key)) {
        return fail(
            Errc::conflict,
            "root key in use, cannot delete; it may have signed an identity of allocation " +
                user->id.text() + ": stop that first, or revoke its identities with -force");
    }
    context.write.erase<RootKeys>(RootKeys::key(key));
    return {};
}

}  // namespace

Result<void> apply_body(Context& context, const schema::RootKeyChange& body) {
    if (body.has_add()) return add(context, body);
    // Exactly one of these four IDs is set.
    const Uuid id = to_uuid(body.activate() + body.retire() + body.remove() + body.rewrap().id());
    const auto key = context.find<RootKeys>(id);
    if (!key) return fail(Errc::not_found, "root key not found: " + id.text());
    if (body.has_remove()) return remove(context, *key, body.force());
    if (body.has_activate() && key->state() == "prepublished") {
        // Move the publish time up to now: the previous key has signed until now, which after an
        // outage may be long past the planned time.
        schema::RootKey published = *key;
        published.set_publish_time(std::max(key->publish_time(), context.wall_ns));
        activate(context, published, false);
        return {};
    }
    if (body.has_retire() && key->state() == "rekeying" &&
        !seals_a_variable(context.tables(), *key) && !method_sealed_by(context.tables(), *key) &&
        !seals_a_volume(context.tables(), key->id())) {
        put_with_state(context, *key, "inactive");
        return {};
    }
    // Only inactive keys are rewrapped, because older log entries still hold the previous material.
    // The modify index is kept, since it determines which allocations the key may have signed for.
    if (body.has_rewrap() && key->state() == "inactive") {
        auto row = std::make_shared<schema::RootKey>(*key);
        row->set_material(body.rewrap().material());
        context.write.put<RootKeys>(std::move(row));
        return {};
    }
    return fail(Errc::conflict, "root key " + id.text() + " is " + key->state() + " and stays so");
}

}  // namespace drover::state
