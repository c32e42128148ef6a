// Sends a snapshot file to the servers, in one log entry or in chunks. See snapshot_restore.hpp.
#include "agent/api/http/snapshot_restore.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "engine/server/snapshots/restoration.hpp"
#include "engine/storage/snapshot_file.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// A file up to this size is restored in one log entry, which servers of every feature level can
// apply.
constexpr std::size_t whole_bytes_max = std::size_t{30} << 20;
// The timeout of the last step, in which every server loads the whole state.
constexpr Duration restore_timeout = std::chrono::minutes{30};

void answer_restored(Exchange& exchange, const schema::Response& response) {
    exchange.answer(JsonValue::Object{{"Index", response.snapshot_restored().index()}}, &response);
}

// Uploads the chunks sequentially: each is committed to the log before the next is sent.
class SnapshotUpload : public std::enable_shared_from_this<SnapshotUpload> {
public:
    SnapshotUpload(ExchangePtr exchange, std::string file, storage::SnapshotReader reader)
        : exchange_{std::move(exchange)},
          file_{std::move(file)},
          reader_{std::move(reader)},
          id_{exchange_->envelope()->request_id()},
          chunks_{reader_, id_} {}

    void send_next() {
        auto request = exchange_->envelope();
        const auto next = [self = shared_from_this()](Exchange&, const schema::Response&) {
            self->send_next();
        };
        if (auto chunk = chunks_.next()) {
            *request->mutable_stage_restoration() = std::move(*chunk);
            return exchange_->ask(std::move(request), next);
        }
        request->set_timeout_ns(restore_timeout.count());
        auto& end = *request->mutable_restore_snapshot();
        end.set_restoration_id(id_);
        end.set_pieces(chunks_.count());
        end.set_feature_level(reader_.header().feature_level);
        exchange_->ask(std::move(request), answer_restored);
    }

private:
    ExchangePtr exchange_;
    std::string file_;
    storage::SnapshotReader reader_;  // points into file_
    std::string id_;
    server::SnapshotChunker chunks_;
};

}  // namespace

void restore_snapshot(const ExchangePtr& exchange) {
    std::string file = exchange->take_body();
    if (file.empty()) return exchange->fail(400, "the body is empty; send a snapshot file");
    if (io::is_nomad_snapshot(file))
        return exchange->fail(400,
                              "this looks like a snapshot of Nomad; restore it with `drover "
                              "operator snapshot restore`, which converts it");
    if (file.size() <= whole_bytes_max) {
        auto request = exchange->envelope();
        request->mutable_restore_snapshot()->set_file(std::move(file));
        return exchange->ask(std::move(request), answer_restored);
    }
    auto reader = storage::SnapshotReader::parse(file);
    if (!reader) {
        return exchange->fail(400, "the snapshot cannot be restored: " + reader.error().message);
    }
    std::make_shared<SnapshotUpload>(exchange, std::move(file), std::move(*reader))->send_next();
}

}  // namespace drover::agent
