// See file_readings.hpp. No thread waits for a receiver: one without room is offered the chunk
// again later. So a slow reader never holds up the transport, whose thread receives files of other
// nodes.
#include "agent/streams/file_streams.hpp"

#include <atomic>
#include <mutex>
#include <utility>

#include "agent/streams/delimited.hpp"
#include "agent/streams/file_sources.hpp"
#include "engine/schema/stream.pb.h"

namespace drover::agent {
namespace {

using std::chrono::milliseconds;

constexpr int chunks_at_a_time = 16;  // then others have their turn
constexpr Duration poll_interval = milliseconds{100};
constexpr Duration retry_interval = milliseconds{10};
constexpr Duration until_told = std::chrono::hours{1};
constexpr std::string_view file_deleted = "file deleted";

class LocalReading : public Reading {
public:
    LocalReading(Rounds& rounds, LocalFiles files, FileRequest request, FileReceiver receiver)
        : files_{std::move(files)},
          request_{std::move(request)},
          receiver_{std::move(receiver)},
          turn_{rounds.begin([this] { return look(); })} {}

private:
    std::optional<Duration> look() {
        // Asked first: what the task wrote before its end is then there to be read.
        const bool follows = request_.follow && !(files_.has_ended && files_.has_ended());
        if (!source_) {
            if (auto opened = open_source(files_.directory, request_)) {
                source_ = std::move(*opened);
            } else if (waits_for_output() && opened.error().code == Errc::not_found) {
                if (!follows) return over({});
                return poll_interval;  // whoever follows may come before the first byte is written
            } else {
                return over(opened.error());
            }
        }
        for (int i = 0; i < chunks_at_a_time; ++i) {
            if (!chunk_) {
                auto next = source_();
                if (!next) return over(next.error());
                if (!*next) return follows ? std::optional{poll_interval} : over({});
                chunk_ = std::move(*next);
            }
            const Taken taken = receiver_.on_chunk(*chunk_);
            if (taken == Taken::later) return retry_interval;
            if (taken == Taken::never) return std::nullopt;
            if (chunk_->event == file_deleted) return over({});
            chunk_.reset();
        }
        return Duration{0};
    }

    std::optional<Duration> over(std::optional<Error> error) {
        receiver_.on_end(std::move(error));
        return std::nullopt;
    }

    [[nodiscard]] bool waits_for_output() const {
        return request_.follow && request_.wanted == FileRequest::Wanted::output;
    }

    const LocalFiles files_;
    const FileRequest request_;
    const FileReceiver receiver_;
    FileSource source_;               // opened by the first look
    std::optional<FileChunk> chunk_;  // that the receiver had no room for
    const std::unique_ptr<Rounds::Turn> turn_;
};

using FilePieces = Pieces<schema::LogStreamPiece>;

class RemoteReading : public Reading {
public:
    RemoteReading(Rounds& rounds, io::Transport& transport, const io::Target& target,
                  const std::string& opening, FileReceiver receiver)
        : receiver_{std::move(receiver)}, arriving_{std::make_shared<Arriving>()} {
        io::StreamHandlers handlers;
        handlers.on_data = [arriving = arriving_](const std::string& bytes) {
            const std::lock_guard lock{arriving->mutex};
            arriving->pieces.add(bytes);
            if (arriving->turn != nullptr) arriving->turn->soon();
        };
        handlers.on_end = [arriving = arriving_](std::optional<Error> error) {
            const std::lock_guard lock{arriving->mutex};
            arriving->end = std::move(error);
            arriving->ended = true;
            if (arriving->turn != nullptr) arriving->turn->soon();
        };
        stream_.emplace(transport.open_stream(target, opening, std::move(handlers)));
        turn_ = rounds.begin([this] { return look(); });
        const std::lock_guard lock{arriving_->mutex};
        arriving_->turn = turn_.get();
        turn_->soon();  // something may have come since the first look
    }
    ~RemoteReading() override {
        {
            const std::lock_guard lock{arriving_->mutex};
            arriving_->turn = nullptr;
        }
        turn_.reset();
        stream_->reset("the reader has disconnected");
    }

private:
    struct Arriving {
        std::mutex mutex;
        FilePieces pieces;
        std::optional<Error> end;        // why it ended, where it did
        std::atomic<bool> ended{false};  // after the last piece
        const Rounds::Turn* turn{nullptr};

        Result<std::optional<FilePieces::Piece>> next() {
            const std::lock_guard lock{mutex};
            return pieces.next();
        }
    };

    std::optional<Duration> look() {
        for (int i = 0; i < chunks_at_a_time; ++i) {
            if (!piece_) {
                auto next = arriving_->next();
                if (!next) return over(next.error());
                if (!*next && arriving_->ended) return over(arriving_->end);
                if (!*next) return until_told;
                piece_ = std::move(*next);
            }
            const schema::LogStreamPiece& told = piece_->message;
            if (!told.failure().empty())
                return over(Error{static_cast<Errc>(told.failure_code()), told.failure()});
            const Taken taken =
                receiver_.on_chunk({told.file(), told.offset(), told.bytes(), told.event()});
            if (taken == Taken::later) return retry_interval;
            if (taken == Taken::never) return std::nullopt;
            stream_->consumed(piece_->size);
            piece_.reset();
        }
        return Duration{0};
    }

    std::optional<Duration> over(std::optional<Error> error) {
        receiver_.on_end(std::move(error));
        return std::nullopt;
    }

    const FileReceiver receiver_;
    const std::shared_ptr<Arriving> arriving_;
    std::optional<FilePieces::Piece> piece_;  // that the receiver had no room for
    std::optional<io::Stream> stream_;
    std::unique_ptr<Rounds::Turn> turn_;
};

}  // namespace

std::unique_ptr<Reading> read_local_files(Rounds& rounds, LocalFiles files, FileRequest request,
                                          FileReceiver receiver) {
    return std::make_unique<LocalReading>(rounds, std::move(files), std::move(request),
                                          std::move(receiver));
}

std::unique_ptr<Reading> ask_remotely(Rounds& rounds, io::Transport& transport,
                                      const io::Target& target, const std::string& opening,
                                      FileReceiver receiver) {
    return std::make_unique<RemoteReading>(rounds, transport, target, opening, std::move(receiver));
}

}  // namespace drover::agent
