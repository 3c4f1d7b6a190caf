# A Sidekiq job. As a script, it enqueues jobs. Sidekiq reads REDIS_URL.
require "sidekiq"

class RecordJob
  include Sidekiq::Job

  def perform(began)
    File.write(ENV.fetch("PROGRESS"), "#{began} #{Time.now.to_f}\n", mode: "a")
  end
end

if $PROGRAM_NAME == __FILE__
  loop do
    begin
      RecordJob.set(queue: ENV.fetch("NAME")).perform_async(Time.now.to_f)
    rescue StandardError => e
      warn e.inspect
    end
    sleep 1
  end
end
