// See sealed_volumes.hpp. Each plain text is a CsiVolume that has only the secret field.
#include "engine/state/rules/sealed_volumes.hpp"

#include <algorithm>
#include <map>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/csi_rules.hpp"

namespace drover::state {
namespace {

bool has_plain_flags(const schema::CsiVolume& volume) {
    const auto& flags = volume.mount_options().mount_flags();
    return !flags.empty() && std::ranges::count(flags, schema::redacted_flag) == 0;
}

std::vector<const schema::SealedSecret*> sealed_parts(const schema::CsiVolume& volume) {
    std::vector<const schema::SealedSecret*> parts{volume.sealed_secrets().pointer_begin(),
                                                   volume.sealed_secrets().pointer_end()};
    if (volume.has_sealed_flags()) parts.push_back(&volume.sealed_flags());
    return parts;
}

}  // namespace

bool has_plain_secrets(const schema::CsiVolume& volume) {
    return !volume.secrets().empty() || has_plain_flags(volume);
}

bool has_sealed_secrets(const schema::CsiWork& work) {
    return std::ranges::any_of(work.volumes(), schema::is_sealed) ||
           std::ranges::any_of(work.operations(), [](const auto& one) {
               return schema::is_sealed(one.request().volume());
           });
}

std::vector<std::string> sealing_keys_of(const schema::CsiVolume& volume) {
    std::vector<std::string> keys;
    for (const schema::SealedSecret* const part : sealed_parts(volume))
        keys.push_back(part->key_id());
    return keys;
}

bool seals_a_volume(const Tables& tables, const std::string& key_id) {
    const auto needs_key = [&](const schema::CsiVolume& volume) {
        return std::ranges::count(sealing_keys_of(volume), key_id) != 0;
    };
    for (const auto& volume : tables.of<CsiVolumes>().all()) {
        if (needs_key(*volume)) return true;
    }
    for (const auto& operation : tables.of<CsiOperations>().all()) {
        if (needs_key(operation->request().volume())) return true;
    }
    return false;
}

void seal_volume(schema::CsiVolume& volume, const Encrypt& encrypt) {
    if (schema::CsiVolume plain; !volume.secrets().empty()) {
        plain.mutable_secrets()->Swap(volume.mutable_secrets());
        *volume.add_sealed_secrets() = encrypt(plain.SerializeAsString());
    }
    if (schema::CsiVolume plain; has_plain_flags(volume)) {
        plain.mutable_mount_options()->mutable_mount_flags()->Swap(
            volume.mutable_mount_options()->mutable_mount_flags());
        *volume.mutable_sealed_flags() = encrypt(plain.SerializeAsString());
    }
}

Result<void> open_volume(schema::CsiVolume& volume, const Decrypt& decrypt) {
    schema::CsiVolume opened = volume;
    for (const schema::SealedSecret* const part : sealed_parts(volume)) {
        const Result<std::string> plain = decrypt(*part);
        if (!plain || !opened.MergeFromString(*plain))
            return fail(Errc::internal, "the secrets of CSI volume " + drover::quoted(volume.id()) +
                                            " cannot be decrypted: " +
                                            (plain ? "they are damaged" : plain.error().message));
    }
    opened.clear_sealed_secrets();
    opened.clear_sealed_flags();
    std::map<std::string, schema::StringPair> last;
    for (const schema::StringPair& secret : opened.secrets()) last[secret.key()] = secret;
    opened.clear_secrets();
    for (auto& [key, secret] : last) *opened.add_secrets() = std::move(secret);
    volume = std::move(opened);
    return {};
}

Result<void> open_work(schema::CsiWork& work, const Decrypt& decrypt) {
    Result<void> outcome;
    const auto open = [&](schema::CsiVolume& volume) {
        if (auto opened = open_volume(volume, decrypt); !opened) outcome = std::move(opened);
    };
    std::ranges::for_each(*work.mutable_volumes(), open);
    for (schema::CsiOperation& one : *work.mutable_operations())
        open(*one.mutable_request()->mutable_volume());
    return outcome;
}

}  // namespace drover::state
