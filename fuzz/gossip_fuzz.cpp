// Fuzzes the Serf port. Unencrypted input must be rejected, and encrypted input must round-trip.
// The reply to a keyring request must decrypt with the same key.
#include <stdlib.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>

#include "agent/server/membership/gossip_keyring.hpp"
#include "agent/server/membership/gossip_rotation.hpp"
#include "engine/base/ensure.hpp"

using namespace drover::agent;

namespace {

// A keyring needs a file only to open. No input can modify it without knowing the random challenge.
std::shared_ptr<GossipKeyring> keyring_with(const std::string& key) {
    std::string folder =
        std::filesystem::temp_directory_path() / ("drover-fuzz-" + std::string(6, 'X'));
    ENSURE(::mkdtemp(folder.data()) != nullptr);
    auto keyring = GossipKeyring::open(folder + "/keyring", key).value();
    std::filesystem::remove_all(folder);
    return keyring;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const std::shared_ptr<GossipKeyring> keyrings[]{
        keyring_with(std::string(22, 'A') + "=="), keyring_with(std::string(32, 'B')),
        keyring_with(std::string(43, 'A') + "=")};
    const std::string bytes{reinterpret_cast<const char*>(data), size};
    GossipKeyring& keyring = *keyrings[size % 3];
    ENSURE(!keyring.unseal(bytes, "join"));
    ENSURE(!answer_keyring_request(keyring, bytes));

    const std::string sealed = keyring.seal(bytes, "keyring request");
    ENSURE(keyring.unseal(sealed, "keyring request") == bytes);
    ENSURE(!keyrings[(size + 1) % 3]->unseal(sealed, "keyring request"));
    std::string changed = sealed;
    changed[size == 0 ? 0 : data[0] % changed.size()] ^= 1;
    ENSURE(!keyring.unseal(changed, "keyring request"));

    if (const auto answer = answer_keyring_request(keyring, sealed))
        ENSURE(keyring.unseal(*answer, "keyring answer " + sealed).has_value());
    ENSURE(keyring.contents().keys.size() == 1);
    return 0;
}
