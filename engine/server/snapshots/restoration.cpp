#include "engine/server/snapshots/restoration.hpp"

#include <google/protobuf/message.h>

#include <algorithm>
#include <utility>

#include "engine/schema/wire/decoding.hpp"
#include "engine/state/snapshot/snapshot_records.hpp"
#include "engine/state/state.hpp"

namespace drover::server {
namespace {

bool holds_invalid_text(const storage::SnapshotSection& section) {
    const google::protobuf::Message* const prototype = state::record_prototype(section.name);
    return prototype != nullptr && std::ranges::any_of(section.records, [&](std::string_view one) {
               return schema::repaired_wire(one, *prototype->GetDescriptor()).has_value();
           });
}

// Loads and rewrites the known sections, so that keys, order and digests reflect the repaired
// strings. Returns null if loading fails; the servers then report the error when they apply the
// chunks.
std::shared_ptr<const std::vector<state::SnapshotSection>> rewritten_sections(
    const std::vector<storage::SnapshotSection>& sections) {
    std::vector<state::SnapshotSection> known;
    for (const storage::SnapshotSection& one : sections) {
        if (state::record_prototype(one.name) == nullptr) continue;
        known.push_back({std::string{one.name},
                         std::vector<std::string>(one.records.begin(), one.records.end())});
    }
    const auto loaded = state::read_snapshot(known);
    if (!loaded) return nullptr;
    known.clear();
    return std::make_shared<const std::vector<state::SnapshotSection>>(
        state::write_snapshot(loaded->view()));
}

}  // namespace

SnapshotChunker::SnapshotChunker(const storage::SnapshotReader& reader, std::string restoration_id,
                                 std::size_t piece_bytes)
    : sections_{reader.sections()},
      restoration_id_{std::move(restoration_id)},
      piece_bytes_{piece_bytes} {
    if (std::ranges::none_of(sections_, holds_invalid_text)) return;
    const auto repaired = rewritten_sections(sections_);
    if (!repaired) return;
    std::erase_if(sections_, [](const storage::SnapshotSection& one) {
        return state::record_prototype(one.name) != nullptr;
    });
    auto at = sections_.begin();
    for (const state::SnapshotSection& one : *repaired) {
        const std::vector<std::string_view> records(one.records.begin(), one.records.end());
        at = sections_.insert(at, storage::SnapshotSection{one.name, false, records}) + 1;
    }
    repaired_ = repaired;
}

std::optional<schema::RestorationPiece> SnapshotChunker::next() {
    if (section_ == sections_.size()) return std::nullopt;
    const auto known = state::snapshot_section_names();
    schema::RestorationPiece piece;
    piece.set_restoration_id(restoration_id_);
    piece.set_number(count_++);
    std::size_t bytes = 0;
    while (section_ < sections_.size() && bytes < piece_bytes_) {
        const storage::SnapshotSection& from = sections_[section_];
        auto& into = *piece.mutable_part()->add_sections();
        into.set_name(std::string{from.name});
        into.set_ignorable(std::ranges::find(known, from.name) == known.end());
        while (record_ < from.records.size() && bytes < piece_bytes_) {
            const std::string_view record = from.records[record_++];
            into.add_records(std::string{record});
            bytes += record.size();
        }
        if (record_ < from.records.size()) break;
        ++section_;
        record_ = 0;
    }
    return piece;
}

}  // namespace drover::server
