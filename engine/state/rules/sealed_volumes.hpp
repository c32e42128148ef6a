// The encrypted form of a CSI volume's secrets and mount flags. A server's host supplies the
// cipher. It encrypts requests before they reach the log, and decrypts the work that it sends to
// nodes.
#pragma once

#include <functional>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/csi.pb.h"
#include "engine/state/tables.hpp"

namespace drover::state {

using Encrypt = std::function<schema::SealedSecret(std::string plain)>;
using Decrypt = std::function<Result<std::string>(const schema::SealedSecret&)>;

[[nodiscard]] bool has_plain_secrets(const schema::CsiVolume& volume);
[[nodiscard]] bool has_sealed_secrets(const schema::CsiWork& work);
[[nodiscard]] std::vector<std::string> sealing_keys_of(const schema::CsiVolume& volume);
// Whether a volume or a pending operation needs the root key.
[[nodiscard]] bool seals_a_volume(const Tables& tables, const std::string& key_id);

void seal_volume(schema::CsiVolume& volume, const Encrypt& encrypt);
// A volume that cannot be decrypted stays as it is.
[[nodiscard]] Result<void> open_volume(schema::CsiVolume& volume, const Decrypt& decrypt);
[[nodiscard]] Result<void> open_work(schema::CsiWork& work, const Decrypt& decrypt);

}  // namespace drover::state
