#include "node/agenda/background.hpp"

#include <new>
#include <utility>

namespace lockstep::agenda {

void Background::run(const std::string& account, Fail fail, Work work) {
  const auto queue = queues_.try_emplace(account).first;
  queue->second.push_back({std::move(fail), std::move(work)});
  if (queue->second.size() == 1) start(queue);
}

void Background::start(Queues::iterator queue) {
  net::asio::post(threads_, [this, queue, task = &queue->second.front()] {
    try {
      task->next = task->work();
    } catch (const Trouble& trouble) {
      task->next = [task, trouble] { task->fail(trouble); };
    } catch (const std::bad_alloc&) {
      task->next = [task] {
        task->fail(
            {503, "unavailable", "the server lacks the memory for this request; ask for less"});
      };
    }
    net::asio::post(io_, [this, queue, task] {
      attempt(task->fail, task->next);
      queue->second.pop_front();
      if (queue->second.empty())
        queues_.erase(queue);
      else
        start(queue);
    });
  });
}

}  // namespace lockstep::agenda
