// Decodes stored records one by one, and lists those that are malformed or need repair.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/storage/snapshot_file.hpp"

namespace google::protobuf {
class Message;
}

namespace drover::agent::offline {

class RecordCheck {
public:
    // `name` says where the record is, as in "entry 17".
    void decode(std::string_view bytes, const google::protobuf::Message& prototype,
                const std::string& name);
    // Every record of every section that this release knows.
    void decode(const storage::SnapshotReader& snapshot);

    // Each list names its first 20 records, and ends with the count of the others.
    [[nodiscard]] std::vector<std::string> malformed() const { return malformed_.lines(); }
    // This release repairs these whenever it reads them; releases up to 0.3.0 cannot read them.
    [[nodiscard]] std::vector<std::string> repairable() const { return repairable_.lines(); }

private:
    struct List {
        std::vector<std::string> first;
        std::uint64_t others{};

        void add(std::string line);
        [[nodiscard]] std::vector<std::string> lines() const;
    };
    List malformed_, repairable_;
};

}  // namespace drover::agent::offline
