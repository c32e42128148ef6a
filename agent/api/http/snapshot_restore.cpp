// See restoration.hpp.
#include "agent/api/http/snapshot_restore.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "engine/server/restoration.hpp"
#include "engine/storage/snapshot_file.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Below it a file comes back in one entry, as servers of every level can apply it.
constexpr std::size_t whole_bytes_max = std::size_t{30} << 20;
// For the last step: every server reads the whole state then.
constexpr Duration patience = std::chrono::minutes{30};

void answer_restored(Exchange& exchange, const schema::Response& response) {
    exchange.answer(JsonValue::Object{{"Index", response.snapshot_restored().index()}}, &response);
}

// One piece after the other: each is in the log before the next is asked for.
class Restoration : public std::enable_shared_from_this<Restoration> {
public:
    Restoration(ExchangePtr exchange, std::string file, storage::SnapshotReader reader)
        : exchange_{std::move(exchange)},
          file_{std::move(file)},
          reader_{std::move(reader)},
          id_{exchange_->envelope()->request_id()},
          pieces_{reader_, id_} {}

    void go_on() {
        auto request = exchange_->envelope();
        const auto next = [self = shared_from_this()](Exchange&, const schema::Response&) {
            self->go_on();
        };
        if (auto piece = pieces_.next()) {
            *request->mutable_stage_restoration() = std::move(*piece);
            return exchange_->ask(std::move(request), next);
        }
        request->set_timeout_ns(patience.count());
        auto& end = *request->mutable_restore_snapshot();
        end.set_restoration_id(id_);
        end.set_pieces(pieces_.count());
        end.set_feature_level(reader_.header().feature_level);
        exchange_->ask(std::move(request), answer_restored);
    }

private:
    ExchangePtr exchange_;
    std::string file_;
    storage::SnapshotReader reader_;  // views into the file
    std::string id_;
    server::RestorationCutter pieces_;
};

}  // namespace

void restore_snapshot(const ExchangePtr& exchange) {
    std::string file = exchange->take_body();
    if (file.empty()) return exchange->fail(400, "the body is empty; send a snapshot file");
    if (file.size() <= whole_bytes_max) {
        auto request = exchange->envelope();
        request->mutable_restore_snapshot()->set_file(std::move(file));
        return exchange->ask(std::move(request), answer_restored);
    }
    auto reader = storage::SnapshotReader::parse(file);
    if (!reader) {
        return exchange->fail(400, "the snapshot cannot be restored: " + reader.error().message);
    }
    std::make_shared<Restoration>(exchange, std::move(file), std::move(*reader))->go_on();
}

}  // namespace drover::agent
