// A snapshot that an operator brings back. A file that comes whole is checked whole before anything
// is proposed; one that came in pieces is checked when the last entry is applied. What is proposed
// is the contents, since a file's own index and members mean nothing to this log.
#include <utility>

#include "engine/server/snapshots/restoration.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/storage/snapshot_file.hpp"

namespace drover::server {
namespace {

// As one entry of the log.
constexpr std::size_t file_bytes_max = std::size_t{30} << 20;

Result<void> check_feature_level(const state::StateView& view, std::uint32_t level) {
    if (view.feature_level() == 0) {  // nodes would take the restore for a collection
        return fail(Errc::conflict,
                    "the new cluster has not agreed on its feature level yet; start all of its "
                    "servers, and try again");
    }
    if (level <= view.feature_level()) return {};
    return fail(Errc::unsupported, "the snapshot was taken at feature level " +
                                       std::to_string(level) + " and this cluster is at " +
                                       std::to_string(view.feature_level()) +
                                       "; bring it there first: `operator upgrade finalize`");
}

Result<Draft> draft_from_pieces(const DraftContext& context) {
    const auto& request = context.request.restore_snapshot();
    if (auto fits = check_feature_level(context.view, request.feature_level()); !fits) {
        return tl::unexpected{fits.error()};
    }
    auto entry = entry_for(context);
    entry->mutable_restore_state()->set_pieces(request.pieces());
    entry->mutable_restore_state()->set_restoration_id(request.restoration_id());
    return Draft{sealed(std::move(entry))};
}

}  // namespace

Result<Draft> draft_stage_restoration(const RequestContext& context) {
    auto entry = entry_for(context);
    *entry->mutable_stage_restoration() = context.request.stage_restoration();
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_restore_snapshot(const DraftContext& context) {
    if (context.request.restore_snapshot().pieces() > 0) return draft_from_pieces(context);
    const std::string& file = context.request.restore_snapshot().file();
    if (file.size() > file_bytes_max) {
        return fail(Errc::invalid_argument,
                    "the snapshot has " + std::to_string(file.size()) + " bytes, and " +
                        std::to_string(file_bytes_max) +
                        " are the most that one request can bring; it has to come in pieces");
    }
    if (auto loaded = load_snapshot(file, {}); !loaded) {
        return fail(Errc::invalid_argument,
                    "the snapshot cannot be restored: " + loaded.error().message);
    }
    const auto reader = storage::SnapshotReader::parse(file);
    if (auto fits = check_feature_level(context.view, reader->header().feature_level); !fits) {
        return tl::unexpected{fits.error()};
    }
    auto entry = entry_for(context);
    auto whole = SnapshotChunker{*reader, {}, file.size() + 1}.next();
    *entry->mutable_restore_state() = std::move(*whole->mutable_part());
    return Draft{sealed(std::move(entry))};
}

}  // namespace drover::server
