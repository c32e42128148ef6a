// Builds Drover's state from the records of a Nomad snapshot. The cluster is held, so its leader
// decides nothing until an operator releases it.
#pragma once

#include <map>

#include "engine/migration/message_pack.hpp"
#include "engine/migration/nomad_records.hpp"
#include "engine/raft/types.hpp"
#include "engine/schema/variable.pb.h"
#include "engine/state/view.hpp"

namespace drover::migration {

// The host's cryptography. Without it, the state has no root keys, and its variables are empty.
struct KeyConversion {
    // Sets the key's material from Nomad's record. All keys come before the first variable.
    std::function<Result<void>(const Json& record, schema::RootKey&)> convert_key;
    // Replaces Nomad's ciphertext in `sealed`.
    std::function<Result<void>(schema::Variable&)> convert_variable;
};

struct ImportedCluster {
    state::StateView view;
    raft::SnapshotMeta meta;
    std::map<std::string, std::int64_t> skipped;  // the number of records, by what they are

    // Returns the state as a snapshot file of Drover.
    [[nodiscard]] std::string file() const;
};

// `meta` and `records` are the archive's meta.json and state.bin. A snapshot does not say in which
// datacenter a server is, so that is empty.
[[nodiscard]] Result<ImportedCluster> import_snapshot(const Json& meta, ByteSource records,
                                                      const KeyConversion* keys = nullptr);

}  // namespace drover::migration
