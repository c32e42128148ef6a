#include "agent/streams/node_service.hpp"

#include <atomic>
#include <list>
#include <mutex>
#include <thread>
#include <utility>

#include "agent/streams/authorizer.hpp"
#include "agent/streams/delimited.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/inspector.hpp"
#include "agent/streams/node_request.hpp"
#include "agent/streams/remote_exec.hpp"
#include "engine/schema/json_text.hpp"
#include "engine/schema/stream.pb.h"

namespace drover::agent {

struct NodeService::Impl {
    Impl(Poller& looks, std::string node, Local local, bool is_server)
        : poller{looks},
          local_node{std::move(node)},
          here{std::move(local)},
          forwards{is_server},
          access{looks, {here.ask, here.abandon}, here.checks_access} {}

    // One stream that this agent serves itself.
    struct Served {
        explicit Served(io::Stream opened) : stream{std::move(opened)} {}
        io::Stream stream;
        std::atomic<bool> over{false};
        std::unique_ptr<FileStream> reading;  // destroyed first, because it uses the members above
    };
    struct AllServed {
        std::mutex ending;  // held while streams are closed; locked before `mutex`
        std::mutex mutex;
        std::list<std::shared_ptr<Served>> list;
        void sweep(bool all = false);
    };
    static void sweep_soon(const std::shared_ptr<AllServed>& served);

    using Begin = std::function<std::unique_ptr<FileStream>(FileReceiver receiver)>;
    void serve_here(const io::Stream& stream, const Begin& begin);
    void serve_file(FileRequest request, const Grant& grant, const io::Stream& stream);
    void execute_locally(const TaskRequest& operation, const io::Stream& stream);
    void serve_allowed(const NodeRequest& request, const Grant& grant, const io::Stream& stream);
    void serve_inspection(io::Transport& transport, DebugRequest inspection, const Grant& grant,
                          const io::Stream& stream);
    void proxy_to(io::Transport& transport, const io::Target& next, const std::string& opening,
                  const Grant& grant, const io::Stream& stream);

    Poller& poller;
    std::string local_node;
    Local here;
    bool forwards{};
    StreamAuthorizer access;
    const std::shared_ptr<AllServed> served = std::make_shared<AllServed>();
};

namespace {

void end_with(const io::Stream& stream, const std::optional<Error>& error) {
    schema::LogStreamPiece frame;
    if (error) frame.set_failure(schema::as_utf8(error->message));
    if (error) frame.set_failure_code(static_cast<std::uint32_t>(error->code));
    if (error && !stream.write(delimited(frame))) stream.reset(error->message);
    stream.end();
}

// The reader returns flow-control credit only for complete frames, so a long result is split into
// several frames.
std::string in_frames(const std::string& bytes) {
    constexpr std::size_t chunk_bytes = std::size_t{32} << 10;
    std::string all;
    for (std::size_t at = 0; at < bytes.size(); at += chunk_bytes) {
        schema::LogStreamPiece frame;
        frame.set_bytes(bytes.substr(at, chunk_bytes));
        all += delimited(frame);
    }
    return all;
}

void refuse(const io::Stream& stream, Errc code, const std::string& message) {
    stream.start({[](const std::string&) {}, [](std::optional<Error>) {}, [] {}});
    end_with(stream, Error{code, message});
}

// Forwards bytes between two streams. A side gets credit only for bytes that the other side has
// accepted, so a slow reader slows the node down and this agent buffers little.
struct Proxy {
    struct Direction {
        std::optional<io::Stream>& from;
        std::optional<io::Stream>& to;
        std::string waiting{};

        void forward(std::string bytes) {
            waiting += bytes;
            if (waiting.empty() || !to) return;
            const std::size_t size = waiting.size();
            const auto written = to->write(waiting);
            if (!written && written.error().code == Errc::overloaded) return;
            waiting.clear();
            if (from) from->consumed(size);
            if (ends) to->end();
        }
        bool ends{};  // close `to` once `waiting` has been sent
    };
    std::mutex mutex;  // guards all members; ACL decisions arrive on any thread
    StreamAuthorizer::Watch watch;
    std::optional<io::Stream> near, far;
    Direction back{far, near}, forth{near, far};

    void far_ended(const std::optional<Error>& error) {
        far.reset();
        if (!near) return;
        if (error) {
            near->reset(error->message);
        } else if (back.waiting.empty()) {
            near->end();
        } else {
            back.ends = true;
            return;
        }
        near.reset();
    }
    void near_ended() {
        near.reset();
        if (far) far->reset("the reader has disconnected");
        far.reset();
    }
    void cut(const Error& denial) {
        for (std::optional<io::Stream>* side : {&near, &far}) {
            if (*side) (*side)->reset(denial.message);
            side->reset();
        }
    }
};

}  // namespace

void NodeService::Impl::AllServed::sweep(bool all) {
    const std::lock_guard one_at_a_time{ending};
    std::list<std::shared_ptr<Served>> over;
    const std::lock_guard lock{mutex};
    for (auto one = list.begin(); one != list.end();) {
        const auto next = std::next(one);
        if (all || (*one)->over) over.splice(over.end(), list, one);
        one = next;
    }
}

// Destroys finished streams on a new thread. A FileStream must not be destroyed from its own
// callback, and the transport thread must not wait for the destructor.
void NodeService::Impl::sweep_soon(const std::shared_ptr<AllServed>& served) {
    std::thread{[served] { served->sweep(); }}.detach();
}

void NodeService::Impl::serve_file(FileRequest request, const Grant& grant,
                                   const io::Stream& stream) {
    LocalFiles files = here.find_files(request);
    if (files.directory.empty()) {
        const bool is_kept = request.wanted == FileRequest::Wanted::kept;
        return refuse(
            stream, Errc::not_found,
            is_kept ? "its node has removed them" : "this node does not hold the allocation");
    }
    serve_here(stream, [&](FileReceiver receiver) {
        return access.read(grant, std::move(receiver), [&](FileReceiver watched) {
            return read_local_files(poller, std::move(files), std::move(request),
                                    std::move(watched));
        });
    });
}

void NodeService::Impl::serve_here(const io::Stream& stream, const Begin& begin) {
    auto one = std::make_shared<Served>(stream);
    stream.start({[](const std::string&) {},
                  [weak = std::weak_ptr{one}, all = std::weak_ptr{served}](std::optional<Error>) {
                      if (const auto alive = weak.lock()) alive->over = true;
                      if (const auto list = all.lock()) sweep_soon(list);
                  },
                  [] {}});
    FileReceiver receiver;
    receiver.on_chunk = [raw = one.get()](const FileChunk& chunk) {
        schema::LogStreamPiece frame;
        frame.set_file(chunk.file);
        frame.set_offset(chunk.offset);
        frame.set_bytes(chunk.bytes);
        frame.set_event(chunk.event);
        const auto written = raw->stream.write(delimited(frame));
        if (written) return ChunkResult::yes;
        return written.error().code == Errc::overloaded ? ChunkResult::later : ChunkResult::never;
    };
    receiver.on_end = [raw = one.get()](const std::optional<Error>& error) {
        end_with(raw->stream, error);
        raw->over = true;
    };
    one->reading = begin(std::move(receiver));
    {
        const std::lock_guard lock{served->mutex};
        served->list.push_back(one);
    }
    if (one->over) sweep_soon(served);
}

void NodeService::Impl::execute_locally(const TaskRequest& operation, const io::Stream& stream) {
    stream.start({[](const std::string&) {}, [](std::optional<Error>) {}, [] {}});
    here.execute(operation,
                 {[stream](const FileChunk& chunk) {
                      return stream.write(in_frames(chunk.bytes)) ? ChunkResult::yes
                                                                  : ChunkResult::never;
                  },
                  [stream](const std::optional<Error>& error) { end_with(stream, error); }});
}

void NodeService::Impl::serve_allowed(const NodeRequest& request, const Grant& grant,
                                      const io::Stream& stream) {
    if (request.operation) {
        execute_locally(*request.operation, stream);
    } else if (request.command) {
        serve_exec(stream, [&](CommandReceiver receiver) {
            return access.run(grant, std::move(receiver), [&](CommandReceiver watched) {
                return here.run(*request.command, std::move(watched));
            });
        });
    } else if (request.file) {
        serve_file(*request.file, grant, stream);
    } else {
        refuse(stream, Errc::not_found, "this node does not hold the allocation");
    }
}

void NodeService::Impl::serve_inspection(io::Transport& transport, DebugRequest inspection,
                                         const Grant& grant, const io::Stream& stream) {
    Inspector* const inspector = here.inspector->load();
    if (inspector == nullptr)
        return refuse(stream, Errc::overloaded, "this agent is still starting; try again");
    const auto way = inspector->next_hop(inspection);
    if (!way) return refuse(stream, way.error().code, way.error().message);
    if (*way && !forwards) return refuse(stream, Errc::not_found, "this agent is not a server");
    if (*way) return proxy_to(transport, **way, opening_for(inspection), grant, stream);
    serve_here(stream, [&](FileReceiver receiver) {
        return inspector->inspect(std::move(inspection), std::move(receiver));
    });
}

void NodeService::Impl::proxy_to(io::Transport& transport, const io::Target& next,
                                 const std::string& opening, const Grant& grant,
                                 const io::Stream& stream) {
    const auto joined = std::make_shared<Proxy>();
    const auto locked = [joined](auto handler) {
        return [joined, handler](auto&&... arguments) {
            const std::lock_guard lock{joined->mutex};
            handler(*joined, arguments...);
        };
    };
    using End = std::optional<Error>;
    const std::lock_guard lock{joined->mutex};
    joined->near = stream;
    joined->far = transport.open_stream(
        next, opening,
        {locked([](Proxy& both, std::string& bytes) { both.back.forward(std::move(bytes)); }),
         locked([](Proxy& both, const End& error) { both.far_ended(error); }),
         locked([](Proxy& both) { both.forth.forward({}); })});
    stream.start(
        {locked([](Proxy& both, std::string& bytes) { both.forth.forward(std::move(bytes)); }),
         locked([](Proxy& both, const End&) { both.near_ended(); }),
         locked([](Proxy& both) { both.back.forward({}); })});
    joined->watch = access.watch(grant, [weak = std::weak_ptr{joined}](const Error& denial) {
        const auto both = weak.lock();
        if (!both) return;
        const std::lock_guard inside{both->mutex};
        both->cut(denial);
    });
}

NodeService::NodeService(Poller& poller, std::string local_node, Local here, bool forwards)
    : impl_{std::make_unique<Impl>(poller, std::move(local_node), std::move(here), forwards)} {}

NodeService::~NodeService() { close(); }

StreamAuthorizer& NodeService::access() { return impl_->access; }

void NodeService::close() {
    impl_->access.close();
    impl_->served->sweep(true);
}

void NodeService::serve(io::Transport& transport, const std::string& bytes, io::Stream stream) {
    const auto request = read_opening(bytes);
    if (!request) return refuse(stream, Errc::invalid_argument, "the request cannot be decoded");
    const bool is_here = request->node && request->node->text() == impl_->local_node;
    if (!request->inspection && (!request->node || (!is_here && !impl_->forwards)))
        return refuse(stream, Errc::not_found, "this agent does not know the node");
    // The inspector is published after the node has started, so a thread that sees the inspector
    // may use the node.
    if (is_here && impl_->here.inspector->load() == nullptr)
        return refuse(stream, Errc::overloaded, "this agent is still starting; try again");
    impl_->access.check(
        *request, is_here,
        [impl = impl_.get(), &transport, bytes, wanted = *request, is_here,
         opened = std::move(stream)](const Result<Grant>& grant) {
            if (!grant) return refuse(opened, grant.error().code, grant.error().message);
            if (wanted.inspection)
                return impl->serve_inspection(transport, *wanted.inspection, *grant, opened);
            if (is_here) return impl->serve_allowed(wanted, *grant, opened);
            impl->proxy_to(transport, io::Node{wanted.node->text()}, bytes, *grant, opened);
        });
}

}  // namespace drover::agent
