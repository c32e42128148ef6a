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
    // `name` identifies the record in reports, for example "entry 17".
    void decode(std::string_view bytes, const google::protobuf::Message& prototype,
                const std::string& name);
    // Decodes every record in the snapshot's sections. Sections unknown to this release are
    // skipped.
    void decode(const storage::SnapshotReader& snapshot);

    // Returns the first 20 malformed records, followed by a line that counts the rest.
    [[nodiscard]] std::vector<std::string> malformed() const { return malformed_.lines(); }
    // Like malformed(), for records that this release repairs on read. Releases up to 0.3.0 cannot
    // read such records.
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
