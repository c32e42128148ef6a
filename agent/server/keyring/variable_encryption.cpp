// Validates, encrypts and decrypts the items of variables. See variable_encryption.hpp.
#include "agent/server/keyring/variable_encryption.hpp"

#include "engine/base/quoted.hpp"

namespace drover::agent::secrets {
namespace {

constexpr std::size_t items_bytes_max = std::size_t{64} << 10U;

std::string items_context(const schema::Variable& variable) {
    return variable.key_id() + variable.namespace_() + '\0' + variable.path();
}

}  // namespace

Result<void> check_items(const schema::VariableChange& change) {
    const auto& items = change.variable().items();
    if (change.operation() == schema::VariableChange::REKEY)
        return fail(Errc::permission_denied, "Permission denied: only servers re-key variables");
    if (change.operation() == schema::VariableChange::SET && items.empty())
        return fail(Errc::invalid_argument, "variable missing required Items object");
    if (change.operation() == schema::VariableChange::RELEASE && !items.empty()) {
        return fail(Errc::invalid_argument,
                    "lock release operation doesn't take variable items; leave Items out");
    }
    std::size_t size = 0;
    for (const schema::StringPair& item : items) {
        if (item.key().empty()) return fail(Errc::invalid_argument, "an item's key is empty");
        size += item.key().size() + item.value().size();
    }
    if (size <= items_bytes_max) return {};
    return fail(Errc::invalid_argument,
                "variables are limited to 64KiB in total size, and these keys and values have " +
                    std::to_string(size) + " bytes; spread them over several variables");
}

Result<void> seal_items(const KeySet& keys, schema::Variable& variable) {
    const auto key = keys.active();
    if (!key) return tl::unexpected{key.error()};
    schema::Variable only_items;
    only_items.mutable_items()->Swap(variable.mutable_items());
    std::string encoded = only_items.SerializeAsString();
    variable.set_key_id(keys.active_id);
    variable.set_sealed(encrypt_bytes((*key)->encryption, SecretBytes::take(encoded).reveal(),
                                      items_context(variable)));
    return {};
}

Result<void> open_items(const KeySet& keys, schema::Variable& variable) {
    if (variable.sealed().empty()) return {};
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::internal,
                    "variable " + drover::quoted(variable.path()) + " cannot be decrypted: " + why);
    };
    const auto key = keys.find(variable.key_id());
    if (!key) return refuse(key.error().message);
    const auto plain =
        decrypt_bytes((*key)->encryption, variable.sealed(), items_context(variable));
    if (!plain) return refuse(plain.error().message);
    schema::Variable only_items;
    if (!only_items.ParseFromArray(plain->reveal().data(),
                                   static_cast<int>(plain->reveal().size())))
        return refuse("its items are damaged");
    variable.mutable_items()->Swap(only_items.mutable_items());
    variable.clear_sealed();
    variable.clear_key_id();
    return {};
}

}  // namespace drover::agent::secrets
