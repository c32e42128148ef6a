// Implements redact.hpp.
#include "agent/offline/redact.hpp"

#include <google/protobuf/message.h>

#include <memory>

#include "engine/base/quoted.hpp"
#include "engine/schema/options.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/state/kinds.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/snapshot/snapshot_records.hpp"
#include "engine/storage/snapshot_file.hpp"

namespace drover::agent::offline {
namespace {

// Clears the secret fields of a message, recursively. Returns true if any field was cleared.
bool clear_secret_fields(google::protobuf::Message& row) {
    const auto& reflection = *row.GetReflection();
    bool has_cleared = false;
    for (int number = 0; number < row.GetDescriptor()->field_count(); ++number) {
        const auto* const field = row.GetDescriptor()->field(number);
        const int count = field->is_repeated() ? reflection.FieldSize(row, field)
                                               : int{reflection.HasField(row, field)};
        if (count != 0 && (field->options().GetExtension(schema::secret) ||
                           field->options().GetExtension(schema::sensitive))) {
            reflection.ClearField(&row, field);
            has_cleared = true;
        } else if (field->message_type() != nullptr) {
            for (int i = 0; i < count; ++i) {
                has_cleared |= clear_secret_fields(
                    field->is_repeated() ? *reflection.MutableRepeatedMessage(&row, field, i)
                                         : *reflection.MutableMessage(&row, field));
            }
        }
    }
    return has_cleared;
}

// Returns true if the section cannot be searched for secrets. That applies to the chunks of a
// restore, which hold raw records of another snapshot, and to unknown sections of a later release.
bool is_opaque(std::string_view section) {
    bool is_known = section == "state";
    state::for_each_kind([&](auto kind) { is_known = is_known || kind.name == section; });
    return !is_known || section == state::RestorationPieces::name;
}

}  // namespace

Result<std::string> without_secrets(std::string_view snapshot) {
    const auto reader = storage::SnapshotReader::parse(snapshot);
    if (!reader) return tl::unexpected{reader.error()};
    storage::SnapshotWriter writer{reader->header()};
    for (const auto& section : reader->sections()) {
        if (is_opaque(section.name)) {
            writer.begin_section(section.name, section.ignorable);
            continue;
        }
        const auto* const kind = state::record_prototype(section.name);
        if (kind == nullptr) {
            writer.keep(section);
            continue;
        }
        writer.begin_section(section.name, section.ignorable);
        const std::unique_ptr<google::protobuf::Message> row{kind->New()};
        for (const std::string_view record : section.records) {
            if (!schema::parse_repairing(record, *row)) {
                return fail(Errc::corrupt, "section " + drover::quoted(section.name) +
                                               " has a malformed record; take another snapshot");
            }
            if (clear_secret_fields(*row)) {
                writer.add(row->SerializeAsString());
            } else {
                writer.add(record);
            }
        }
    }
    return writer.finish();
}

}  // namespace drover::agent::offline
