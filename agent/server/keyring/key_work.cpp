#include "agent/server/keyring/key_work.hpp"

#include <algorithm>
#include <utility>

#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "agent/server/keyring/volume_secrets.hpp"

namespace drover::agent::secrets {
namespace {

tl::unexpected<Error> key_file_is_missing() {
    return fail(Errc::conflict, "not every server has this server's keyring.key_file");
}

Result<void> add_generated_key(Keyring& keyring, schema::RootKey& added) {
    const auto key = keyring.generate({});
    if (!key) return tl::unexpected{key.error()};
    added.MergeFrom(*key);
    return {};
}

Result<void> rewrap_key(Keyring& keyring, schema::RootKey& key) {
    auto wrapped = keyring.rewrapped(key.id());
    if (!wrapped) return tl::unexpected{wrapped.error()};
    if (!*wrapped) return key_file_is_missing();
    key = std::move(**wrapped);
    return {};
}

Result<void> reseal_variable(Keyring& keyring, schema::Variable& variable) {
    const auto keys = keyring.refresh(schema::STALE);
    if (!keys) return tl::unexpected{keys.error()};
    if (auto opened = open_items(**keys, variable); !opened) return opened;
    return seal_items(**keys, variable);
}

// `owner` is an auth method or a CSI volume.
Result<void> reseal_secrets(Keyring& keyring, auto& owner) {
    const auto keys =
        keyring.refresh().and_then([&](const KeySetPtr&) { return keyring.with_sealing_key(); });
    if (!keys) return tl::unexpected{keys.error()};
    if (auto opened = open_secrets(**keys, owner); !opened) return opened;
    return seal_secrets(**keys, owner);
}

}  // namespace

control::KeyRules key_rules_of(const SecuritySettings& security) {
    const KeyringBlock& block = security.keyring;
    control::KeyRules rules{block.gc_interval, block.gc_threshold, block.rotation_threshold};
    // A retired key must outlive the introduction tokens that it has signed.
    if (security.acl.enabled)
        rules.gc_threshold = std::max(rules.gc_threshold, security.identity.introduction_ttl_max);
    if (!block.protection.empty()) rules.is_unprotected = is_unprotected;
    return rules;
}

Result<void> do_key_work(const control::KeyWork& work, Keyring& keyring,
                         BlockingRequests& requests) {
    using Kind = control::KeyWork::Kind;
    const auto ignore = [](const auto&) {};
    schema::Request request = work.request ? *work.request : schema::Request{};
    Result<void> ready;
    switch (work.kind) {
        case Kind::reload:
            return keyring.refresh(schema::STALE).map(ignore);
        case Kind::survey:
            return keyring.all_have_key_file().and_then(
                [](bool all) { return all ? Result<void>{} : key_file_is_missing(); });
        case Kind::replace:
            // A write of a variable may replace the key at the same time; protect() serves both.
            return keyring.protect().map(ignore);
        case Kind::write:
            break;
        case Kind::prepublish:
            ready = add_generated_key(keyring, *request.mutable_change_root_key()->mutable_add());
            break;
        case Kind::rewrap:
            ready = rewrap_key(keyring, *request.mutable_change_root_key()->mutable_rewrap());
            break;
        case Kind::reseal_variable:
            ready =
                reseal_variable(keyring, *request.mutable_change_variable()->mutable_variable());
            break;
        case Kind::reseal_method:
            ready =
                reseal_secrets(keyring, *request.mutable_change_acl()->mutable_put_auth_method());
            break;
        case Kind::reseal_volume:
            ready = reseal_secrets(keyring, *request.mutable_csi()->mutable_volume());
            break;
    }
    if (!ready) return ready;
    return requests.as_server(std::move(request)).map(ignore);
}

}  // namespace drover::agent::secrets
