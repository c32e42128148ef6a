#include "agent/streams/node_service.hpp"

#include <atomic>
#include <map>
#include <utility>

#include "agent/streams/authorizer.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/inspector.hpp"
#include "agent/streams/node_request.hpp"
#include "agent/streams/remote_exec.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/stream.pb.h"
#include "io/runtime/worker_pool.hpp"
#include "io/transport/delimited.hpp"
#include "io/transport/stream_proxy.hpp"

namespace drover::agent {

// Everything but close() runs on the strand.
struct NodeService::Impl {
    Impl(Poller& looks, std::string node, Local local, bool is_server)
        : poller{looks},
          local_node{std::move(node)},
          here{std::move(local)},
          forwards{is_server},
          access{strand, {here.ask, here.abandon}, here.checks_access} {}

    // Keeps the object that `begin` returns until any thread calls the function that it was given.
    void keep(const std::function<std::shared_ptr<void>(const std::function<void()>&)>& begin);
    using Begin = std::function<std::unique_ptr<FileStream>(FileReceiver receiver)>;
    void serve_here(const io::Stream& stream, const Begin& begin);
    void serve_file(FileRequest request, const Grant& grant, const io::Stream& stream);
    void execute_locally(const TaskRequest& operation, const io::Stream& stream);
    void serve_allowed(const NodeRequest& request, const Grant& grant, const io::Stream& stream);
    void serve_inspection(io::Transport& transport, DebugRequest inspection, const Grant& grant,
                          const io::Stream& stream);
    void proxy_to_region(const NodeRequest& request, const io::Stream& stream);
    void proxy_to(io::Transport& transport, const io::Target& next, const std::string& opening,
                  const Grant& grant, const io::Stream& stream);

    Poller& poller;
    std::string local_node;
    Local here;
    bool forwards{};
    std::atomic<bool> is_closed{};
    io::Strand strand;
    StreamAuthorizer access;
    io::WorkerPool closing{{.threads = 1}};
    std::map<std::uint64_t, std::shared_ptr<void>> served;
    std::uint64_t last_served{};
};

namespace {

void end_with(const io::Stream& stream, const std::optional<Error>& error) {
    schema::LogStreamPiece frame;
    if (error) frame.set_failure(schema::as_utf8(error->message));
    if (error) frame.set_failure_code(static_cast<std::uint32_t>(error->code));
    if (error && !stream.write(io::delimited(frame))) stream.reset(error->message);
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
        all += io::delimited(frame);
    }
    return all;
}

void refuse(const io::Stream& stream, Errc code, const std::string& message) {
    stream.start({[](const std::string&) {}, [](std::optional<Error>) {}, [] {}});
    end_with(stream, Error{code, message});
}

}  // namespace

void NodeService::Impl::keep(
    const std::function<std::shared_ptr<void>(const std::function<void()>&)>& begin) {
    const std::uint64_t id = ++last_served;
    served[id] =
        begin([this, id, post = strand.poster()] { post([this, id] { served.erase(id); }); });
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
    const auto on_chunk = [stream](const FileChunk& chunk) {
        schema::LogStreamPiece frame;
        frame.set_file(chunk.file);
        frame.set_offset(chunk.offset);
        frame.set_bytes(chunk.bytes);
        frame.set_event(chunk.event);
        const auto written = stream.write(io::delimited(frame));
        if (written) return ChunkResult::yes;
        return written.error().code == Errc::overloaded ? ChunkResult::later : ChunkResult::never;
    };
    // A file stream's destructor may wait for a disk, which must not delay the strand.
    const auto close_later = [this](FileStream* reading) {
        closing.deliver([last_owner = std::shared_ptr<FileStream>{reading}] {});
    };
    keep([&](const std::function<void()>& done) {
        stream.start({[](const std::string&) {}, [done](const auto&) { done(); }, [] {}});
        const auto on_end = [stream, done](const std::optional<Error>& error) {
            end_with(stream, error);
            done();
        };
        return std::shared_ptr<FileStream>{begin({on_chunk, on_end}).release(), close_later};
    });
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
        const auto run = [&](CommandReceiver receiver) {
            return access.run(grant, std::move(receiver), [&](CommandReceiver watched) {
                return here.run(*request.command, std::move(watched));
            });
        };
        keep([&](const auto& done) { return serve_exec(strand, stream, run, done); });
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
    const auto open = [&](io::StreamHandlers handlers) {
        return transport.open_stream(next, opening, std::move(handlers));
    };
    keep([&](const std::function<void()>& done) {
        const auto proxy = io::StreamProxy::start(strand, stream, open, done);
        auto watch =
            access.watch(grant, [proxy](const Error& denial) { proxy->cut(denial.message); });
        return std::make_shared<std::pair<std::shared_ptr<void>, StreamAuthorizer::Watch>>(
            proxy, std::move(watch));
    });
}

void NodeService::Impl::proxy_to_region(const NodeRequest& request, const io::Stream& stream) {
    if (!forwards) return refuse(stream, Errc::not_found, "this agent is not a server");
    const auto inner = read_opening(request.inner_opening);
    if (!inner || !inner->region.empty())
        return refuse(stream, Errc::invalid_argument, "the request cannot be decoded");
    const auto route = here.route_to_region(request.region, request.inner_opening);
    if (!route) return refuse(stream, route.error().code, route.error().message);
    proxy_to(*route->transport, route->target, route->opening, Grant{}, stream);
}

NodeService::NodeService(Poller& poller, std::string local_node, Local here, bool forwards)
    : impl_{std::make_unique<Impl>(poller, std::move(local_node), std::move(here), forwards)} {}

NodeService::~NodeService() { close(); }

StreamAuthorizer& NodeService::access() { return impl_->access; }

void NodeService::close() {
    impl_->is_closed = true;
    impl_->strand.stop();
    impl_->served.clear();
    impl_->closing.stop();
}

void NodeService::serve(io::Transport& transport, const std::string& bytes, io::Stream stream) {
    const auto request = read_opening(bytes);
    if (!request) return refuse(stream, Errc::invalid_argument, "the request cannot be decoded");
    if (!request->region.empty()) {
        return impl_->strand.post([impl = impl_.get(), wanted = *request, stream] {
            impl->proxy_to_region(wanted, stream);
        });
    }
    const bool is_here = request->node && request->node->text() == impl_->local_node;
    if (!request->inspection && (!request->node || (!is_here && !impl_->forwards)))
        return refuse(stream, Errc::not_found, "this agent does not know the node");
    // The inspector is published after the node has started, so a thread that sees the inspector
    // may use the node.
    if (is_here && impl_->here.inspector->load() == nullptr)
        return refuse(stream, Errc::overloaded, "this agent is still starting; try again");
    if (impl_->is_closed)
        return refuse(stream, Errc::overloaded, "this agent is stopping; try again");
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
