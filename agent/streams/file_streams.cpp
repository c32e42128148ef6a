// See file_streams.hpp. No thread waits for a receiver: a full receiver is offered the same chunk
// again later. A slow reader therefore never blocks the transport thread, which receives the files
// of other nodes.
#include "agent/streams/file_streams.hpp"

#include <utility>

#include "agent/streams/file_sources.hpp"
#include "engine/schema/stream.pb.h"
#include "io/transport/frame_inbox.hpp"

namespace drover::agent {
namespace {

using std::chrono::milliseconds;

constexpr int chunks_at_a_time = 16;  // then other streams get the thread
constexpr Duration poll_interval = milliseconds{100};
constexpr Duration retry_interval = milliseconds{10};
constexpr Duration idle_interval = std::chrono::hours{1};
constexpr std::string_view file_deleted = "file deleted";

class LocalFileStream : public FileStream {
public:
    LocalFileStream(Poller& poller, LocalFiles files, FileRequest request, FileReceiver receiver)
        : files_{std::move(files)},
          request_{std::move(request)},
          receiver_{std::move(receiver)},
          turn_{poller.begin([this] { return tick(); })} {}

private:
    std::optional<Duration> tick() {
        // The task's end is checked before reading, so that its final output is not missed.
        const bool follows = request_.follow && !(files_.has_ended && files_.has_ended());
        if (!source_) {
            auto opened = open_source(files_.directory, request_);
            if (!opened) return after_error(opened.error(), follows);
            source_ = std::move(*opened);
        }
        for (int i = 0; i < chunks_at_a_time; ++i) {
            if (!chunk_) {
                auto next = source_();
                if (!next) return after_error(next.error(), follows);
                if (!*next) return follows ? std::optional{poll_interval} : over({});
                if ((*next)->event == source_is_busy) break;
                has_read_ = true;
                chunk_ = std::move(*next);
            }
            const ChunkResult taken = receiver_.on_chunk(*chunk_);
            if (taken == ChunkResult::later) return retry_interval;
            if (taken == ChunkResult::never) return std::nullopt;
            if (chunk_->event == file_deleted) return over({});
            chunk_.reset();
        }
        return Duration{0};
    }

    std::optional<Duration> over(std::optional<Error> error) {
        receiver_.on_end(std::move(error));
        return std::nullopt;
    }

    // A followed log may not exist yet.
    std::optional<Duration> after_error(const Error& error, bool follows) {
        const bool waits = request_.follow && request_.wanted == FileRequest::Wanted::output &&
                           error.code == Errc::not_found && !has_read_;
        if (!waits) return over(error);
        source_ = nullptr;
        return follows ? std::optional{poll_interval} : over({});
    }

    const LocalFiles files_;
    const FileRequest request_;
    const FileReceiver receiver_;
    FileSource source_;               // opened by the first tick
    std::optional<FileChunk> chunk_;  // held back because the receiver was full
    bool has_read_{};
    const std::unique_ptr<Poller::Handle> turn_;
};

using Inbox = io::FrameInbox<schema::LogStreamPiece>;

class RemoteFileStream : public FileStream {
public:
    RemoteFileStream(Poller& poller, io::Transport& transport, const io::Target& target,
                     const std::string& opening, FileReceiver receiver)
        : receiver_{std::move(receiver)},
          stream_{transport.open_stream(target, opening, inbox_->handlers())},
          turn_{poller.begin([this] { return tick(); })} {
        inbox_->on_arrival([turn = turn_.get()] { turn->soon(); });
    }

    ~RemoteFileStream() override {
        inbox_->on_arrival({});
        turn_.reset();
        stream_.reset("the reader has disconnected");
    }

private:
    std::optional<Duration> tick() {
        for (int i = 0; i < chunks_at_a_time; ++i) {
            if (!frame_) {
                auto next = inbox_->take();
                if (!next) return over(next.error());
                if (next->has_ended) return over(next->error);
                if (!next->frame) return idle_interval;
                frame_ = std::move(next->frame);
            }
            const schema::LogStreamPiece& message = frame_->message;
            if (!message.failure().empty())
                return over(Error{static_cast<Errc>(message.failure_code()), message.failure()});
            const ChunkResult taken = receiver_.on_chunk(
                {message.file(), message.offset(), message.bytes(), message.event()});
            if (taken == ChunkResult::later) return retry_interval;
            if (taken == ChunkResult::never) return std::nullopt;
            stream_.consumed(frame_->size);
            frame_.reset();
        }
        return Duration{0};
    }

    std::optional<Duration> over(std::optional<Error> error) {
        receiver_.on_end(std::move(error));
        return std::nullopt;
    }

    const FileReceiver receiver_;
    const std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
    decltype(Inbox::Next::frame) frame_;  // held back because the receiver was full
    const io::Stream stream_;
    std::unique_ptr<Poller::Handle> turn_;
};

}  // namespace

std::unique_ptr<FileStream> read_local_files(Poller& poller, LocalFiles files, FileRequest request,
                                             FileReceiver receiver) {
    return std::make_unique<LocalFileStream>(poller, std::move(files), std::move(request),
                                             std::move(receiver));
}

std::unique_ptr<FileStream> open_remote_stream(Poller& poller, io::Transport& transport,
                                               const io::Target& target, const std::string& opening,
                                               FileReceiver receiver) {
    return std::make_unique<RemoteFileStream>(poller, transport, target, opening,
                                              std::move(receiver));
}

}  // namespace drover::agent
